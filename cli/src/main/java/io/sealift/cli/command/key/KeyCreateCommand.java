package io.sealift.cli.command.key;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.OperationWaiter;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.KeyId;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.KeyApi.NewKey;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.message.KeyState;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code key create}: creates a user's encryption key in a region's key service. */
@Command(name = "create", description = "Create a key of your own in a region.")
public final class KeyCreateCommand extends ClientCommand {
  /** The result that the command prints with {@code --json}. */
  private record Result(KeyId keyId, String name, String region, boolean created) {}

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description =
          "Its name in that region, as in --to south=NAME. If you have this key, nothing changes.")
  private @Nullable String name;

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Region of the key; by default the only one, or this machine's.")
  private @Nullable String region;

  @Option(
      names = "--description",
      defaultValue = "",
      paramLabel = "TEXT",
      description = "Description.")
  private String description = "";

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String targetRegion = RegionResolver.choose(client, Optional.ofNullable(region));
    Optional<KeyId> existingKey = findExistingKey(client, targetRegion);
    KeyId keyId = existingKey.isPresent() ? existingKey.get() : create(client, targetRegion);
    existingKey.ifPresent(
        id -> printNote("region %s has your key %s already".formatted(targetRegion, name)));
    commandOutput.result(
        new Result(
            keyId, name == null ? keyId.value() : name, targetRegion, existingKey.isEmpty()));
    commandOutput.line(keyId.value());
  }

  /**
   * Finds the user's existing key with the requested name in the region. A disabled key does not
   * count, because it cannot be used.
   */
  private Optional<KeyId> findExistingKey(ApiClient client, String targetRegion)
      throws IOException, InterruptedException {
    if (name == null) {
      return Optional.empty();
    }
    return client.call(KeyApi.LIST_KEYS, ListFilter.NONE.region(targetRegion)).keys().stream()
        .filter(key -> key.state() == KeyState.ENABLED && key.aliases().contains("alias/" + name))
        .map(KeyJson::keyId)
        .findFirst();
  }

  private KeyId create(ApiClient client, String targetRegion)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> text = description.isEmpty() ? Optional.empty() : Optional.of(description);
    NewKey key = new NewKey(targetRegion, Optional.ofNullable(name), text, Optional.empty());
    OperationAccepted accepted = client.call(KeyApi.CREATE_KEY, key);
    new OperationWaiter(this, client).await(accepted);
    siteSync().await();
    return accepted.keyId().orElseThrow();
  }
}
