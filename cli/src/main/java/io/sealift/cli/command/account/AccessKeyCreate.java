package io.sealift.cli.command.account;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.PathSteps;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code account key-create}: creates another access key, and shows its secret once. */
@Command(
    name = "key-create",
    description =
        "Create another access key, such as one for a host or a CI job. Its secret is shown only"
            + " once. Administrators only.")
public final class AccessKeyCreate extends ClientCommand {
  /** What a key with a scope may do. */
  enum Allow {
    PULL,
    PUSH
  }

  @Parameters(paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Option(
      names = "--allow",
      paramLabel = "pull|push",
      description =
          "pull lists, shows and reads images. push also imports new versions. By default, the key"
              + " has all rights of its account.")
  private @Nullable Allow allow;

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      split = ",",
      description = "With --allow: only in these regions.")
  private @Nullable List<String> regions;

  @Option(
      names = "--image",
      paramLabel = "NAME",
      split = ",",
      description = "With --allow: only these names, as web, or OWNER/web for a shared one.")
  private @Nullable List<String> images;

  @Mixin private ExpiryOption expiry = new ExpiryOption();

  @Option(
      names = "--description",
      paramLabel = "TEXT",
      description = "Who uses the key, such as the host's name.")
  private @Nullable String description;

  /** Creates a command that finds its cluster in this environment. */
  public AccessKeyCreate(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    String path = "/v1/accounts/%s/keys".formatted(PathSteps.require("ACCOUNT", accountId));
    if (allow == null && (regions != null || images != null)) {
      throw new CommandFailure(
          ExitCode.USAGE, "--region and --image need --allow pull or --allow push");
    }
    ObjectNode request = StrictJson.mapper().createObjectNode();
    Optional.ofNullable(allow).ifPresent(level -> request.put("allow", level.name()));
    Optional.ofNullable(regions).ifPresent(all -> all.forEach(request.putArray("regions")::add));
    Optional.ofNullable(images).ifPresent(all -> all.forEach(request.putArray("images")::add));
    Optional.ofNullable(description).ifPresent(text -> request.put("description", text));
    expiry.addTo(request);
    AccountCreate.show(client.post(path, request), printout);
    return ExitCode.DONE;
  }
}
