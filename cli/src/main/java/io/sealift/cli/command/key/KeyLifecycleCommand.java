package io.sealift.cli.command.key;

import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.OperationWaiter;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ApiRoute;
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

  private static final String STILL_USES = "may still use the key";

  private final ApiRoute<?, OperationAccepted> route;

  @Mixin private ResourceArgument key = new ResourceArgument();

  public KeyLifecycleCommand(ApiRoute<?, OperationAccepted> route) {
    this.route = route;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String keyId = key.id(client, ResourceResolver.Kind.KEY);
    boolean deletes = route.equals(KeyApi.SCHEDULE_KEY_DELETION);
    OperationAccepted accepted =
        deletes
            ? client.call(
                KeyApi.SCHEDULE_KEY_DELETION.of(keyId),
                new KeyDeletion(spec().findOption("--days").<Integer>getValue()))
            : client.call(route.of(keyId));
    // When disabling or deleting a key, do not wait for an offline site. Only the site can change
    // its key
    // ring, so the request stays pending in the journal until the site is back.
    boolean withdraws = deletes || route.equals(KeyApi.DISABLE_KEY);
    OperationJson operation =
        withdraws
            ? new OperationWaiter(this, client).awaitOrLeave(accepted)
            : new OperationWaiter(this, client).await(accepted);
    boolean isPending = !OperationWaiter.succeeded(operation);
    Map<String, Object> behind = Map.of();
    if (isPending) {
      behind =
          sites()
              .warnOfLaggingSites(
                  operation.region(), operation.waitingReason().orElse(""), STILL_USES);
    } else if (withdraws) {
      behind = sites().warnOfLaggingSites(operation.region()::equals, STILL_USES);
    } else {
      sites().await();
    }
    String result =
        isPending
            ? "pending: the site changes the key as soon as it can"
            : operation.result().orElse("");
    printout.result(new Result(keyId, spec().name(), result, isPending), behind);
    printout.line(result);
    if (deletes) {
      warn("after the deletion, no disk that 'disk create' made under this key opens" + " again");
    }
  }
}
