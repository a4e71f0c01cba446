package io.sealift.cli.command.region;

import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.DoctorCheckFormatter;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.DiagnosisApi;
import io.sealift.protocol.api.DiagnosisApi.AbsenceJson;
import io.sealift.protocol.api.DiagnosisApi.AgentLogJson;
import io.sealift.protocol.api.DiagnosisApi.RegionLogsJson;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code region logs}: fetches and prints a site's recent log and the results of its health checks.
 */
@Command(
    name = "logs",
    description = {
      "Show a site's recent log, its doctor's result, and why it was away.",
      "For an offline site, shows the last result and its age.",
      "Administrators only."
    })
public final class RegionLogsCommand extends ClientCommand {
  /**
   * How long to wait for the logs of a site that is listed as offline. It may still respond,
   * because an agent that cannot open its key ring also counts as offline.
   */
  private static final Duration OFFLINE_WAIT = Duration.ofSeconds(4);

  @Parameters(paramLabel = "REGION", description = "The region to ask.")
  private String region = "";

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    RegionId id = RegionNameParser.parse("REGION", region);
    client.call(DiagnosisApi.REQUEST_REGION_LOGS.of(id));
    long deadlineNanos = System.nanoTime() + OFFLINE_WAIT.toNanos();
    RetryLoop retries =
        new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST, Duration.ofMinutes(1));
    RegionLogsJson logs;
    do {
      retries.pause();
      logs = client.call(DiagnosisApi.GET_REGION_LOGS.of(id));
    } while (!retries.isTimedOut()
        && (logs.waiting()
            || (deadlineNanos - System.nanoTime() > 0
                && logs.agents().stream().noneMatch(AgentLogJson::answered))));
    if (logs.agents().isEmpty()) {
      throw CommandFailure.failed(
          "no agent of region %s has reported yet; run 'sealift doctor' on its machine"
              .formatted(id));
    }
    commandOutput.result(logs);
    logs.agents().forEach(this::print);
  }

  /** Prints an agent's log and then its health checks, so that the checks stay on the screen. */
  private void print(AgentLogJson agent) {
    commandOutput.line(
        "Agent %s of region %s reports this log:".formatted(agent.agentId(), region));
    agent.log().forEach(commandOutput::line);
    commandOutput.line("");
    commandOutput.line("It reports these checks. Text in quotation marks comes from the site.");
    DoctorCheckFormatter.of(agent.checks()).forEach(commandOutput::line);
    commandOutput.line("");
    for (AbsenceJson absence : agent.absences()) {
      commandOutput.line(
          "Away from %s to %s: %s"
              .formatted(
                  ReadableTime.withSeconds(absence.from()),
                  ReadableTime.withSeconds(absence.until()),
                  absence.reason()));
    }
    String state =
        agent.online()
            ? "has not answered; its link may be down, or it was asked too often"
            : "is offline";
    commandOutput.line(
        agent.answered()
            ? "Agent %s has answered just now.".formatted(agent.agentId())
            : "Agent %s %s. This is its last result, from %s."
                .formatted(agent.agentId(), state, QuantityFormat.age(agent.at(), Instant.now())));
  }
}
