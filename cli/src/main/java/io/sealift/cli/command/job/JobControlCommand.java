package io.sealift.cli.command.job;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.JobControl;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.TargetJson;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code cancel}, {@code pause}, {@code resume} or {@code retry} of a job or of one of its targets.
 */
@Command
public final class JobControlCommand extends ClientCommand {
  private final ApiRoute<JobControl, JobJson> route;

  @Mixin private JobArgument job = new JobArgument();

  @Option(
      names = {"--target", "--region"},
      paramLabel = "REGION",
      description = "Only the target in this region; all targets by default.")
  private @Nullable String region;

  public JobControlCommand(ApiRoute<JobControl, JobJson> route) {
    this.route = route;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    JobJson before = job.find(client);
    Optional<RegionId> target =
        region == null ? Optional.empty() : Optional.of(RegionResolver.parseId("--region", region));
    JobJson changed = client.call(route.of(before.jobId()), new JobControl(target));
    commandOutput.result(changed);
    if (!changed.jobId().equals(before.jobId())) {
      commandOutput.line("The rule copies it in a new job: " + changed.jobId());
    } else if (route.equals(JobApi.RETRY_JOB) && changed.state() == JobState.CANCELLED) {
      commandOutput.line(
          "The rule copies it in a new job as soon as it can; see: "
              + hints().command("image list"));
      return;
    } else if (route.equals(JobApi.CANCEL_JOB) && JobWatcher.hasEnded(before)) {
      commandOutput.line(
          "This job had already ended. For running ones, see: " + hints().command("job list"));
    }
    ShortList.grouped(
            changed.targets(),
            TargetJson::region,
            jobTarget -> DisplayText.constant(jobTarget.state()))
        .forEach(commandOutput::line);
    if (route.equals(JobApi.PAUSE_JOB)) {
      commandOutput.line("The data that has arrived is kept until you resume the job.");
    }
  }
}
