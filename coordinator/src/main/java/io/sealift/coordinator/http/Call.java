package io.sealift.coordinator.http;

import io.sealift.coordinator.account.Identity;
import io.sealift.coordinator.audit.RequestAudit;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.query.ClusterView;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.Right;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Empty;
import io.sealift.protocol.api.Reason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.SessionToken;
import io.soabase.recordbuilder.core.RecordBuilder;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A request that passed the authentication of its endpoint.
 *
 * @param account the caller's, or the one that an administrator acts for
 * @param accessKey the access key that signed the request, or that its token or session belongs to
 * @param session the browser session, if the request has one
 * @param exchange the request in progress; only its event loop may use it
 * @param pathParameters by name
 * @param query only parameters that the endpoint knows, each once
 * @param body the complete body; empty if there was none, or if the endpoint reads it itself
 */
@RecordBuilder
public record Call(
    Identity identity,
    AccountId account,
    Right accessKey,
    Optional<SessionToken> session,
    HttpExchange exchange,
    Map<String, String> pathParameters,
    Map<String, String> query,
    Buffer body,
    RequestAudit audit,
    RequestPipeline.Services services)
    implements AuthenticatedRequest, CallBuilder.With {

  @Override
  public TraceParent trace() {
    return exchange.trace();
  }

  public Instant now() {
    return services.clock().instant();
  }

  /** Computes a result from the cluster's state. The rules of {@link ClusterView#read} apply. */
  public <T> T read(Function<ClusterState, T> question) {
    return services.view().read(question);
  }

  /** Sends a command to the engine. {@code answer} converts the id of its subject. */
  public <T> CompletionStage<T> send(Command command, Function<String, T> answer) {
    return services.commands().send(this, command, answer);
  }

  /** False for a key with a scope, even in an administrator's account. */
  public boolean isAdministrator() {
    return identity.role() == AccountRole.ADMINISTRATOR;
  }

  /**
   * Allows a look at this account, or at all accounts if it is empty. Only administrators may look
   * at others, and the audit log records it. Refuses an unknown account.
   */
  public void requireSightOf(Optional<AccountId> wanted) {
    if (wanted.equals(Optional.of(account))) {
      return;
    }
    requireAdministrator();
    audit.oversees(wanted);
    if (wanted.isPresent() && read(state -> state.account(wanted.get())).isEmpty()) {
      throw new RefusedException(Reason.NO_SUCH_ACCOUNT, "account", wanted.get());
    }
  }

  /**
   * Allows a list of all accounts. It is not audited, because the console asks every few seconds.
   */
  public void requireSightOfList(Optional<Boolean> allAccounts) {
    if (allAccounts.orElse(false)) {
      requireAdministrator();
    }
  }

  public void requireAdministrator() {
    if (!isAdministrator()) {
      throw new RefusedException(Reason.NOT_ADMINISTRATOR, "account");
    }
  }

  public <I> I id(String name, Function<String, I> form) {
    try {
      return form.apply(pathParameters.getOrDefault(name, ""));
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(name, String.valueOf(e.getMessage()));
    }
  }

  public String header(String name) {
    String value = exchange.headers().getOrDefault(name, "");
    if (value.isEmpty()) {
      throw RefusedException.invalid(name, "the header must be given once");
    }
    return value;
  }

  /** Parses the query. Its parameters have the names of the record's components. */
  public <T extends Record> T query(Class<T> type) {
    return JsonBody.ofParameters(query, type);
  }

  /** Parses the body as a JSON object. A missing body counts as an empty object. */
  public <T> T body(Class<T> type) {
    return JsonBody.read(body.getBytes(), type);
  }

  /** Refuses a body that contains any field. */
  public void requireNoBody() {
    body(Empty.class);
  }
}
