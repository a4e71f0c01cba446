package io.sealift.cli.command.key;

import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.DryRunOption;
import io.sealift.cli.command.OperationWaiter;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Empty;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.KeyApi.KeyDeletion;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.api.OperationJson;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands that enable, disable or rotate a user's key, or schedule or cancel its deletion. */
@Command
public final class KeyLifecycleCommand extends ClientCommand {
  /** The result that the command prints with {@code --json}. */
  private record Result(String keyId, String action, String result, boolean pending) {}

  private static final String LAGGING_SITE_WARNING = "may still use the key";

  private final ApiRoute<Object, OperationAccepted> route;

  @Mixin private ResourceArgument key = new ResourceArgument();

  @Mixin private DryRunOption dryRun = new DryRunOption();

  public KeyLifecycleCommand(ApiRoute<?, OperationAccepted> route) {
    this.route =
        new ApiRoute<>(route.method(), route.path(), route.responseType(), route.repeatable());
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String keyId = key.id(client, ResourceResolver.Kind.KEY);
    boolean isDeletion = route.path().equals(KeyApi.SCHEDULE_KEY_DELETION.path());
    Object request =
        isDeletion ? new KeyDeletion(spec().findOption("--days").<Integer>getValue()) : new Empty();
    if (dryRun.preview(client, commandOutput, route.of(keyId), request)) {
      return;
    }
    OperationAccepted accepted = client.call(route.of(keyId), request);
    // When disabling or deleting a key, do not wait for an offline site. Only the site can change
    // its key ring, so the request stays pending in the journal until the site is back.
    boolean revokesKey = isDeletion || route.path().equals(KeyApi.DISABLE_KEY.path());
    OperationJson operation =
        revokesKey
            ? new OperationWaiter(this, client).awaitOrLeave(accepted)
            : new OperationWaiter(this, client).await(accepted);
    boolean isPending = !OperationWaiter.succeeded(operation);
    Map<String, Object> laggingSites = Map.of();
    if (isPending) {
      laggingSites =
          siteSync()
              .warnOfLaggingSites(
                  operation.region(), operation.waitingReason().orElse(""), LAGGING_SITE_WARNING);
    } else if (revokesKey) {
      laggingSites =
          siteSync().warnOfLaggingSites(operation.region()::equals, LAGGING_SITE_WARNING);
    } else {
      siteSync().await();
    }
    String result =
        isPending
            ? "pending: the site changes the key as soon as it can"
            : operation.result().orElse("");
    commandOutput.result(new Result(keyId, spec().name(), result, isPending), laggingSites);
    commandOutput.line(result);
  }
}
