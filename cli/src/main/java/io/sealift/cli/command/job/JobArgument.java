package io.sealift.cli.command.job;

import io.sealift.cli.argument.ResourceResolver;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.JobJson;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Parameters;

/** The job that a command works on. */
final class JobArgument {
  @Parameters(
      index = "0",
      paramLabel = "JOB",
      description = "The job's id, or the beginning of it.")
  private String idOrPrefix = "";

  JobJson find(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    return new ResourceResolver(client)
        .find(ResourceResolver.Kind.JOB, idOrPrefix, Optional.empty())
        .as(JobJson.class);
  }

  String id(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    return new ResourceResolver(client).id(ResourceResolver.Kind.JOB, idOrPrefix, Optional.empty());
  }
}
