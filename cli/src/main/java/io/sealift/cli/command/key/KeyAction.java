package io.sealift.cli.command.key;

import io.sealift.api.ApiRoute;
import io.sealift.api.KeyApi;
import io.sealift.api.KeyApi.KeyDeletion;
import io.sealift.api.OperationAccepted;
import io.sealift.cli.argument.ObjectArgument;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.Operations;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A change of a customer key's state. */
@Command
public final class KeyAction extends ClientCommand {
  /** The fields of {@code --json}. */
  private record Result(String keyId, String action, String result) {}

  private final ApiRoute<?, OperationAccepted> route;

  @Mixin private ObjectArgument key = new ObjectArgument();

  public KeyAction(ApiRoute<?, OperationAccepted> route) {
    this.route = route;
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    String keyId = key.id(client, ObjectFinder.Kind.KEY);
    boolean deletes = route.equals(KeyApi.SCHEDULE_KEY_DELETION);
    OperationAccepted accepted =
        deletes
            ? client.call(
                KeyApi.SCHEDULE_KEY_DELETION.of(keyId),
                new KeyDeletion(spec().findOption("--days").<Integer>getValue()))
            : client.call(route.of(keyId));
    String result = Operations.await(this, client, accepted, printout).result().orElse("");
    printout.result(new Result(keyId, spec().name(), result));
    printout.line(result);
    if (deletes) {
      note(
          "warning: after the deletion, no disk that 'disk create' made under this key opens"
              + " again");
    }
    return ExitCode.DONE;
  }
}
