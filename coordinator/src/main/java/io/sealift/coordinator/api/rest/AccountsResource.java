package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.access.KafkaAccessProvisioner;
import io.sealift.coordinator.account.AccessKeyFactory;
import io.sealift.coordinator.account.AccessKeyRestrictions;
import io.sealift.coordinator.account.AccessKeyUseTracker;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.command.AccountCommand.AddAccessKey;
import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.command.AccountCommand.CreateAccount;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.AccountCommand.NewKey;
import io.sealift.coordinator.http.CommandGateway;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.RouteHandler;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.Revisions;
import io.sealift.coordinator.policy.account.AccountCommandValidator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.DisabledAccessKeyReader;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.AccessKeyJson;
import io.sealift.protocol.api.AccountApi.AccessKeyRequest;
import io.sealift.protocol.api.AccountApi.AccountJson;
import io.sealift.protocol.api.AccountApi.AccountsJson;
import io.sealift.protocol.api.AccountApi.DisableRequest;
import io.sealift.protocol.api.AccountApi.KafkaCredentials;
import io.sealift.protocol.api.AccountApi.NewAccessKey;
import io.sealift.protocol.api.AccountApi.NewAccount;
import io.sealift.protocol.api.AccountApi.UndoneRecords;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.authority.LoginString;
import io.sealift.security.signature.AccessKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** {@code /v1/accounts}, for administrators. A secret is returned only when it is created. */
public record AccountsResource(
    ClusterStateReplica replica,
    CommandGateway commands,
    AccessKeyFactory keyFactory,
    AccessKeyUseTracker keyUses,
    ClusterCertificates certificates,
    KafkaAccessProvisioner kafkaAccess) {
  private static final String ACCOUNT_ID = "accountId";
  private static final String ACCESS_KEY_ID = "accessKeyId";

  public void addTo(Routes routes) {
    routes
        .get(AccountApi.LIST_ACCOUNTS, this::listAccounts)
        .change(AccountApi.CREATE_ACCOUNT, this::createAccount)
        .change(AccountApi.CREATE_ACCESS_KEY, this::createAccessKey)
        .change(AccountApi.ENABLE_ACCESS_KEY, changeAccessKey(KeyChange.ENABLE))
        .change(AccountApi.DISABLE_ACCESS_KEY, this::disableAccessKey)
        .change(AccountApi.DELETE_ACCESS_KEY, changeAccessKey(KeyChange.DELETE));
  }

  private Response listAccounts(RestCall call) {
    call.requireAdministrator();
    return Response.ok(
        new AccountsJson(
            replica.read(state ->
                state.all(Account.class, Account.KIND).stream()
                    .map(account -> toJson(state, account))
                    .toList())));
  }

  private AccountJson toJson(ClusterState state, Account account) {
    return new AccountJson(
        account.accountId(),
        account.role(),
        account.createdAt(),
        account.accessKeys().stream()
            .map(key ->
                new AccessKeyJson(
                    key.id(),
                    key.enabled(),
                    key.scope().map(AccessScope::json),
                    key.expiresAt(),
                    key.description(),
                    keyUses.lastUsedAt(state, key.id()),
                    key.kafka()))
            .toList(),
        Optional.of(Revisions.ofAccount(account)));
  }

  /** Creates an account with its first access key. */
  private CompletionStage<Response> createAccount(RestCall call) {
    call.requireAdministrator();
    AccessKeyRestrictions.requireNoLaterExpiry(call.identity(), Optional.empty());
    NewAccount body = call.body(NewAccount.class);
    AccessKeyFactory.GeneratedKey generated = keyFactory.createFor(body.accountId());
    NewAccessKey newKey = newKeyResponse(call, body.accountId(), generated.key(), Optional.empty());
    return commands.send(
        call,
        new CreateAccount(
            body.accountId(),
            body.role().orElse(AccountRole.OPERATOR),
            new NewKey(generated.key().id(), generated.sealedSecret())),
        account -> Response.ok(newKey));
  }

  /**
   * Builds the response that reveals a new access key's secret. Runs before the key is saved, so
   * that a failure here cannot leave a saved key with an undelivered secret.
   */
  private NewAccessKey newKeyResponse(
      RestCall call,
      String account,
      AccessKey key,
      Optional<KafkaCredentials> producerCredentials) {
    return new NewAccessKey(
        account,
        key.id(),
        key.secret(),
        certificates
            .authority()
            .flatMap(authority -> authority.login(key, call.now()))
            .map(LoginString::text),
        producerCredentials);
  }

  private CompletionStage<Response> createAccessKey(RestCall call) {
    call.requireAdministrator();
    AccessKeyRequest body = call.body(AccessKeyRequest.class);
    Optional<Instant> expiresAt =
        body.expiresInSeconds().map(call.now().truncatedTo(ChronoUnit.SECONDS)::plusSeconds);
    if (body.expiresInSeconds().filter(seconds -> seconds < 1).isPresent()) {
      throw RefusedException.invalid("expiresInSeconds", "must be at least 1");
    }
    AccessKeyRestrictions.requireNoLaterExpiry(call.identity(), expiresAt);
    call.audit().addValue("allow", permission(body).map(KeyPermission::name).orElse("ALL"));
    body.regions()
        .orElse(List.of())
        .forEach(region -> call.audit().addIds("region", region.value()));
    expiresAt.ifPresent(at -> call.audit().addValue("expires", at));
    String account = call.id(ACCOUNT_ID, text -> text);
    AccessKeyFactory.GeneratedKey generated = keyFactory.createFor(account);
    if (body.kafka()) {
      call.audit().addValue("kafka", true);
    }
    AddAccessKey command =
        new AddAccessKey(
            account,
            new NewKey(generated.key().id(), generated.sealedSecret()),
            scope(body),
            expiresAt,
            body.description(),
            body.kafka());
    if (!body.kafka() || call.isDryRun()) {
      NewAccessKey newKey = newKeyResponse(call, account, generated.key(), Optional.empty());
      return commands.send(call, command, key -> Response.ok(newKey));
    }
    return createProducerKey(call, command, generated.key());
  }

  private CompletionStage<Response> createProducerKey(
      RestCall call, AddAccessKey command, AccessKey key) {
    // Validate the command first, so that a refused request leaves no topic behind.
    var _ =
        replica.read(state -> new AccountCommandValidator(state, call.account()).addKey(command));
    AccountId account = new AccountId(command.accountId());
    var role =
        new KafkaRole.AccountProducer(
            account, Optional.of(key.id()).filter(id -> command.scope().orElseThrow().isLimited()));
    AccountKafkaAccess access = new AccountKafkaAccess(Set.of(role), Set.of());
    KafkaCredentials credentials =
        certificates.forProducer(role, key.id(), kafkaAccess.grantCommand(role));
    NewAccessKey newKey = newKeyResponse(call, account.value(), key, Optional.of(credentials));
    return kafkaAccess
        .createTopics(access)
        .thenCompose(created -> commands.send(call, command, id -> id))
        // Return the secret even if the ACL update fails, because each coordinator retries it.
        .thenCompose(
            id -> kafkaAccess.updateAccess().handle((done, failure) -> Response.ok(newKey)));
  }

  /**
   * Enables, disables or deletes an access key. For a Kafka producer's key, responds only after
   * Kafka's ACLs are updated.
   */
  private CompletionStage<Response> sendKeyChange(
      RestCall call, ChangeAccessKey command, Function<String, Response> toResponse) {
    boolean isProducer =
        replica
            .read(state -> state.account(command.accountId()))
            .flatMap(account -> account.accessKey(command.accessKeyId()))
            .filter(Account.StoredAccessKey::isKafkaProducer)
            .isPresent();
    CompletionStage<Response> changed = commands.send(call, command, toResponse);
    return isProducer
        ? changed.thenCompose(response -> kafkaAccess.updateAccess().thenApply(done -> response))
        : changed;
  }

  private static Optional<KeyPermission> permission(AccessKeyRequest body) {
    return body.allow().or(() -> body.kafka() ? Optional.of(KeyPermission.COPY) : Optional.empty());
  }

  private static Optional<AccessScope> scope(AccessKeyRequest body) {
    if (permission(body).isEmpty() && (body.regions().isPresent() || body.images().isPresent())) {
      throw RefusedException.invalid("allow", "is needed with regions or images");
    }
    // Refuse empty lists: a script that sends one by mistake must not get a key for all regions or
    // images.
    if (Stream.of(body.regions(), body.images())
        .flatMap(Optional::stream)
        .anyMatch(List::isEmpty)) {
      throw RefusedException.invalid(
          "body", "regions and images must not be empty; leave them out for all");
    }
    return permission(body)
        .map(allow ->
            new AccessScope(
                allow, body.regions().orElse(List.of()), body.images().orElse(List.of())));
  }

  private CompletionStage<Response> disableAccessKey(RestCall call) {
    call.requireAdministrator();
    String account = call.id(ACCOUNT_ID, text -> text);
    Optional<String> successor = call.body(DisableRequest.class).successor();
    String key = call.id(ACCESS_KEY_ID, text -> text);
    // Count first, because the command removes these records.
    Optional<UndoneRecords> undone =
        replica.read(state ->
            successor.isPresent()
                ? Optional.empty()
                : DisabledAccessKeyReader.of(state, account, key)
                    .map(DisabledAccessKeyReader::undone));
    return sendKeyChange(
        call,
        new ChangeAccessKey(account, key, KeyChange.DISABLE, successor),
        id ->
            Response.ok(
                replica.read(state ->
                    DisabledAccessKeyReader.of(state, account, key)
                        .orElseThrow()
                        .describe(undone))));
  }

  private RouteHandler changeAccessKey(KeyChange change) {
    return call -> {
      call.requireAdministrator();
      call.requireNoBody();
      return sendKeyChange(
          call,
          new ChangeAccessKey(
              call.id(ACCOUNT_ID, text -> text), call.id(ACCESS_KEY_ID, text -> text), change),
          key -> Response.empty());
    };
  }
}
