package io.sealift.cli.command.job;

import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.terminal.ResourceDetailFormatter;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.JobJson;
import java.io.IOException;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code job show}: a job with its targets. */
@Command(name = "show", description = "Show a job and its targets.")
public final class JobShowCommand extends ClientCommand {
  @Mixin private JobArgument argument = new JobArgument();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    JobJson job = argument.find(client);
    commandOutput.result(job);
    ResourceDetailFormatter.of(job).lines(Instant.now()).forEach(commandOutput::line);
    JobWatcher.remedies(job).forEach(remedy -> commandOutput.line(hints().hint(remedy)));
  }
}
