package io.sealift.cli.command.account;

import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.AccessScopeJson;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.AccessKeyJson;
import io.sealift.protocol.api.AccountApi.AccessKeyRequest;
import io.sealift.protocol.api.AccountApi.DisableRequest;
import io.sealift.protocol.api.AccountApi.NewAccessKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code account key-rotate}: creates an access key, shows it, and disables the old one. The old
 * one is not deleted, so that it can be enabled again for a forgotten client.
 */
@Command(
    name = "key-rotate",
    description =
        "Replace an access key: create a new one with the same scope, and disable the old one. The"
            + " new login is shown only once. Administrators only.")
public final class AccessKeyRotateCommand extends AccessKeyChangeCommand {
  @Mixin private ExpiryOption expiry = new ExpiryOption();
  @Mixin private KafkaProducerFiles producer = new KafkaProducerFiles();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    var disableRoute = AccountApi.DISABLE_ACCESS_KEY.of(account(), key());
    AccessKeyRequest successor = successorRequest(client);
    NewAccessKey newKey = client.call(AccountApi.CREATE_ACCESS_KEY.of(account()), successor);
    Map<String, String> login =
        producer.deliver(
            newKey, successor.allow().isPresent(), client.settings(), commandOutput, messages());
    Map<String, Object> laggingSites = Map.of();
    try {
      client.call(disableRoute, new DisableRequest(Optional.of(newKey.accessKeyId())));
      laggingSites = warnOfLaggingSites(successor.regions().orElse(List.of()));
    } finally {
      // Print the new key even if disabling the old key fails, because its secret cannot be fetched
      // again.
      commandOutput.result(newKey, login, laggingSites);
    }
  }

  /** Builds the request for a new access key with the old key's scope and description. */
  private AccessKeyRequest successorRequest(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    AccessKeyJson oldKey = fetchKey(client);
    if (!oldKey.enabled()) {
      printNote(
          "%s was already disabled; if you have rotated it before, delete the key from that time"
              .formatted(key()));
    }
    if (expiry.seconds().isEmpty() && oldKey.expiresAt().isPresent()) {
      throw CommandFailure.usage(
          "the old key has an expiry; give one for the new key, as --expires 90d");
    }
    if (oldKey.kafka() && !producer.isRequested()) {
      throw CommandFailure.usage(
          "the old key is for a Kafka producer; name a directory for the new one, as --kafka DIR");
    }
    Optional<AccessScopeJson> scope = oldKey.scope();
    return new AccessKeyRequest(
        scope.map(AccessScopeJson::allow),
        scope.map(AccessScopeJson::regions).flatMap(AccessKeyCreateCommand::unlessEmpty),
        scope.map(AccessScopeJson::images).flatMap(AccessKeyCreateCommand::unlessEmpty),
        expiry.seconds(),
        oldKey.description(),
        producer.request());
  }
}
