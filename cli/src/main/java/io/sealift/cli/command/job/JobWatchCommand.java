package io.sealift.cli.command.job;

import io.sealift.cli.command.AbstractJobWatchingCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.JobJson;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code job watch}: follows a job to its end. */
@Command(name = "watch", description = "Show a job's progress until it ends.")
public final class JobWatchCommand extends AbstractJobWatchingCommand {
  @Mixin private JobArgument job = new JobArgument();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String jobId = job.find(client).jobId().value();
    JobJson endedJob = follow(client, jobId);
    commandOutput.result(endedJob);
    exitWith(printResult(endedJob, jobId));
  }
}
