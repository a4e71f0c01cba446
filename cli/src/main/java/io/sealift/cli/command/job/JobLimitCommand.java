package io.sealift.cli.command.job;

import io.sealift.cli.argument.PriorityConverter;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.JobApi;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code job limit}: changes the rate limit or priority of a running job. */
@Command(name = "limit", description = "Change a job's rate limit or priority while it runs.")
public final class JobLimitCommand extends ClientCommand {
  @Mixin private JobArgument job = new JobArgument();

  @Option(
      names = "--max-rate",
      paramLabel = "RATE",
      converter = RateLimitConverter.class,
      description = "Bytes per second for each target, as 50M; none removes the limit.")
  private @Nullable Long maxRate;

  @Option(
      names = "--priority",
      paramLabel = "0-9",
      converter = PriorityConverter.class,
      description = "Higher runs first.")
  private @Nullable Integer priority;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    if (maxRate == null && priority == null) {
      throw CommandFailure.usage("give --max-rate, --priority or both");
    }
    String jobId = job.id(client);
    JobApi.JobLimit limit =
        new JobApi.JobLimit(Optional.ofNullable(maxRate), Optional.ofNullable(priority));
    commandOutput.result(client.call(JobApi.LIMIT_JOB.of(jobId), limit));
    commandOutput.line("changed " + jobId);
    if (maxRate != null && maxRate > 0) {
      printNote("Each target receives at most %s.".formatted(QuantityFormat.linkRate(maxRate)));
    }
  }
}
