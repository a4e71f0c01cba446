package io.sealift.cli.command.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.terminal.Printout;
import io.sealift.cli.terminal.Wording;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code cancel}, {@code pause}, {@code resume} or {@code retry} of a job or of one of its targets.
 */
@Command
public final class JobAction extends ClientCommand {
  private final String action;

  @Mixin private JobArgument job = new JobArgument();

  @Option(
      names = {"--target", "--region"},
      paramLabel = "REGION",
      description = "Only the target in this region; all targets by default.")
  private @Nullable String region;

  /** Creates a command for an action, as the API names it. */
  public JobAction(Map<String, String> environment, String action) {
    super(environment);
    this.action = action;
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode body = StrictJson.mapper().createObjectNode();
    if (region != null) {
      body.put("region", region);
    }
    JsonNode before = job.find(client);
    String id = before.path("jobId").asText();
    // Each of the four actions can be repeated without further effect.
    JsonNode changed = client.postRepeatable("/v1/jobs/%s/%s".formatted(id, action), body);
    printout.result(changed);
    String now = changed.path("jobId").asText(id);
    if (!now.equals(id)) {
      printout.line("The rule copies it in a new job: " + now);
    } else if (action.equals("retry") && changed.path("state").asText().equals("CANCELLED")) {
      printout.line("The rule copies it in a new job as soon as it can; see: sealift image list");
      return ExitCode.DONE;
    } else if (action.equals("cancel") && JobWatcher.hasEnded(before)) {
      printout.line("This job had already ended. For running ones, see: sealift job list");
    }
    for (JsonNode target : changed.path("targets")) {
      printout.line(
          "%s: %s"
              .formatted(
                  target.path("region").asText(), Wording.constant(target.path("state").asText())));
    }
    if (action.equals("pause")) {
      printout.line(
          "Unfinished segments are sent again after a resume. The progress includes them, so it"
              + " stands still at first.");
    }
    return ExitCode.DONE;
  }
}
