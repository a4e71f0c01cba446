package io.sealift.coordinator.http;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.audit.RequestAuditRecorder;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.Empty;
import io.sealift.protocol.api.RefusalReason;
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
public record RestCall(
    CallerIdentity identity,
    AccountId account,
    AccessRight accessKey,
    Optional<SessionToken> session,
    HttpExchange exchange,
    Map<String, String> pathParameters,
    Map<String, String> query,
    Buffer body,
    RequestAuditRecorder audit,
    RequestedChange change,
    RequestPipeline.Services services)
    implements AuthenticatedRequest, RestCallBuilder.With {

  @Override
  public TraceParent trace() {
    return exchange.trace();
  }

  public Instant now() {
    return services.runtime().instant();
  }

  /**
   * Computes a result from the cluster's state. The function runs under the lock of {@link
   * ClusterStateReplica#read}, so it must be fast.
   */
  public <T> T read(Function<ClusterState, T> reader) {
    return services.replica().read(reader);
  }

  /**
   * Sends a command to the engine. {@code toResponse} builds the result from the id of the affected
   * object.
   */
  public <T> CompletionStage<T> send(Command command, Function<String, T> toResponse) {
    return services.commands().send(this, command, toResponse);
  }

  /** Lists the consequences of a command without carrying it out, and goes on with the request. */
  public CompletionStage<ConsequenceList> dryRun(Command command) {
    return services.commands().dryRun(this, command);
  }

  /**
   * Whether the request must change nothing. Such a request ends when its first command is decided,
   * so an endpoint needs this only if it acts before that.
   */
  public boolean isDryRun() {
    return change.conditions().dryRun();
  }

  /**
   * Whether the caller has the administrator role. False for an access key with a scope, even in an
   * administrator's account.
   */
  public boolean isAdministrator() {
    return identity.role() == AccountRole.ADMINISTRATOR;
  }

  /**
   * Checks that the caller may see this account, or all accounts if it is empty. Access to other
   * accounts is audited.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR} or {@code NO_SUCH_ACCOUNT}
   */
  public void requireAccessTo(Optional<AccountId> requestedAccount) {
    if (requestedAccount.equals(Optional.of(account))) {
      return;
    }
    requireAdministrator();
    audit.markCrossAccount(requestedAccount);
    if (requestedAccount.isPresent()
        && read(state -> state.account(requestedAccount.get())).isEmpty()) {
      throw new RefusedException(RefusalReason.NO_SUCH_ACCOUNT, "account", requestedAccount.get());
    }
  }

  /**
   * Checks the right to list across all accounts, if that is requested. This is not audited,
   * because the console polls every few seconds.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR} if the caller lacks the right
   */
  public void requireListAccess(boolean allAccounts) {
    if (allAccounts) {
      requireAdministrator();
    }
  }

  /**
   * Checks that the caller is an administrator.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR} otherwise
   */
  public void requireAdministrator() {
    if (!isAdministrator()) {
      throw new RefusedException(RefusalReason.NOT_ADMINISTRATOR, "account");
    }
  }

  /**
   * Parses a path parameter.
   *
   * @throws RefusedException with {@code INVALID} if {@code parser} rejects the value
   */
  public <I> I id(String name, Function<String, I> parser) {
    try {
      return parser.apply(pathParameters.getOrDefault(name, ""));
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(name, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns a mandatory header.
   *
   * @throws RefusedException with {@code INVALID} if it is missing, empty or repeated
   */
  public String header(String name) {
    String value = exchange.headers().getOrDefault(name, "");
    if (value.isEmpty()) {
      throw RefusedException.invalid(name, "the header must be given once");
    }
    return value;
  }

  /**
   * Parses the query. Its parameters have the names of the record's components.
   *
   * @throws RefusedException with {@code INVALID} if a value does not fit its component
   */
  public <T extends Record> T query(Class<T> type) {
    return JsonRequestParser.ofParameters(query, type);
  }

  /**
   * Parses the body as a JSON object. A missing body counts as an empty object.
   *
   * @throws RefusedException with {@code INVALID} if the body does not match the type
   */
  public <T> T body(Class<T> type) {
    return JsonRequestParser.read(body.getBytes(), type);
  }

  /** Refuses a body that contains any field. */
  public void requireNoBody() {
    body(Empty.class);
  }
}
