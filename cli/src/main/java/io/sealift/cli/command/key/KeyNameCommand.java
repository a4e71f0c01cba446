package io.sealift.cli.command.key;

import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.KeyJson;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code key name}: names a key that has no name. */
@Command(name = "name", description = "Give a name to a key that has none, as after a rebuild.")
public final class KeyNameCommand extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "Its id, or the id's first 12 characters.")
  private String key = "";

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "Its name in its region, as in --to south=NAME.")
  private String name = "";

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String keyId =
        new ResourceResolver(client).id(ResourceResolver.Kind.KEY, key, Optional.empty());
    KeyJson key = client.call(KeyApi.NAME_KEY.of(keyId), new KeyApi.KeyName(name));
    commandOutput.result(key);
    commandOutput.line("key %s is %s in region %s".formatted(keyId, name, key.region()));
  }
}
