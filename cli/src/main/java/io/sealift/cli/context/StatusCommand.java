package io.sealift.cli.context;

import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.backup.BackupTable;
import io.sealift.cli.command.region.RegionHealthText;
import io.sealift.cli.command.region.RegionLinkTable;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.cli.terminal.ProblemFormatter;
import io.sealift.cli.terminal.SoftwareReleaseSummary;
import io.sealift.client.ApiClient;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.Plurals;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.SessionJson;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.LinkJson;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.SiteApi;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code status}: the cluster that commands use, its regions, and its list of problems. */
@Command(
    name = "status",
    description = {
      "Show the current cluster, its regions and its problems.",
      "The exit code is 1 while a problem needs a person. Warnings do not change it."
    })
public final class StatusCommand extends ClientCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException {
    printout.line("Address   %s  (%s)".formatted(client.endpoint(), clusterSource()));
    ApiClient hurried = client.withTimeout(TIMEOUT);
    SessionJson session = hurried.call(AccountApi.GET_SESSION);
    RegionApi.RegionsJson cluster = hurried.call(RegionApi.LIST_REGIONS);
    List<RegionJson> regions = cluster.regions();
    List<Problem> problems = hurried.call(RegionApi.LIST_PROBLEMS).problems();
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("endpoint", client.endpoint());
    result.put("source", clusterSource());
    result.put("problems", problems);
    result.put("regions", regions);
    result.put("program", cluster.program());
    printout.line("Console   " + consoleAddress());
    printPrograms(cluster);
    printAccount(session);
    List<LinkJson> links = List.of();
    if (session.scope().isEmpty()) {
      links = hurried.call(RegionApi.LIST_LINKS).links();
      boolean isAdministrator = session.role().is(AccountRole.ADMINISTRATOR);
      ListFilter one = (isAdministrator ? ListFilter.NONE.allAccounts() : ListFilter.NONE).limit(1);
      int jobs = hurried.call(JobApi.LIST_JOBS, one.state(JobState.RUNNING)).total();
      int operations = hurried.call(JobApi.LIST_OPERATIONS, one).total();
      result.put("links", links);
      result.put("runningJobs", jobs);
      result.put("runningOperations", operations);
      printWork(jobs, operations);
    }
    if (printout.asJson() && session.role().is(AccountRole.ADMINISTRATOR)) {
      result.put("restore", hurried.call(RecoveryApi.GET_RESTORE));
      result.put("certificates", hurried.call(SiteApi.LIST_CERTIFICATES).certificates());
    }
    Optional<BackupApi.BackupsJson> backups =
        session.role().is(AccountRole.ADMINISTRATOR)
            ? Optional.of(hurried.call(BackupApi.GET_BACKUPS))
            : Optional.empty();
    backups.ifPresent(all -> result.put("backups", all));
    printout.result(session, result);
    printout.line("");
    printout.table(
        List.of("REGION", "AGENTS", "COPIES", "STORAGE", "KEYS", "FREE"),
        regions.stream().map(StatusCommand::row).toList());
    RegionLinkTable.print(links, printout);
    if (backups.flatMap(BackupApi.BackupsJson::recoveryKey).isPresent()) {
      printout.line("");
      BackupTable.print(backups.get(), printout);
    }
    problems.forEach(problem -> print(problem));
    exitWith(problems.stream().anyMatch(Problem::needsPerson) ? ExitCode.FAILED : ExitCode.DONE);
  }

  private void printPrograms(RegionApi.RegionsJson cluster) {
    SoftwareReleaseSummary programs = new SoftwareReleaseSummary();
    cluster.regions().forEach(site -> programs.add(site.region().value(), site.program()));
    programs.ofSites(cluster.program(), printout.columns()).forEach(printout::line);
  }

  private void printAccount(SessionJson session) {
    String rights =
        session
            .scope()
            .map(scope -> "this key may only " + DisplayText.scope(scope))
            .orElse(DisplayText.constant(session.role()));
    printout.line("Account   %s (%s)".formatted(session.accountId(), rights));
    session
        .keyExpiresAt()
        .ifPresent(end -> printout.line("Expires   " + DisplayText.expiry(end, Instant.now())));
  }

  private void printWork(int jobs, int operations) {
    printout.line(
        jobs == 0
            ? "Jobs      0 running"
            : "Jobs      %d running or paused; see: %s"
                .formatted(jobs, program().command("job list")));
    if (operations > 0) {
      printout.line(
          "Pending   %s; see: %s"
              .formatted(Plurals.of(operations, "operation"), program().command("operation list")));
    }
  }

  private static List<String> row(RegionJson region) {
    return List.of(
        region.region().value(),
        region.agents()
            + region
                .lastSeenAt()
                .filter(at -> region.agents() == 0)
                .map(at -> " (seen %s)".formatted(QuantityFormat.age(at, Instant.now())))
                .orElse(""),
        String.valueOf(region.running()),
        RegionHealthText.store(region),
        RegionHealthText.keys(region),
        RegionHealthText.space(region, region.storeFreeBytes()));
  }

  private void print(Problem problem) {
    printout.line("");
    ProblemFormatter.of(problem, program(), Instant.now()).forEach(printout::line);
  }
}
