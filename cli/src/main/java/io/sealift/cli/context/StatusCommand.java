package io.sealift.cli.context;

import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.backup.BackupTable;
import io.sealift.cli.command.region.RegionHealthText;
import io.sealift.cli.command.region.RegionLinkTable;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.cli.terminal.ProblemFormatter;
import io.sealift.cli.terminal.RegionProgress;
import io.sealift.cli.terminal.SoftwareReleaseSummary;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.Plurals;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.SessionJson;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.LinkJson;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.VersionApi;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code status}: the cluster that commands use, its regions, and its list of problems. */
@Command(
    name = "status",
    description = {
      "Show the current cluster, its regions and its problems.",
      "The exit code is 1 while a problem needs a person. Warnings do not change it."
    })
public final class StatusCommand extends ClientCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The tables of a larger cluster do not fit on a screen. */
  private static final int MAX_REGIONS_IN_TABLES = 3;

  @Option(
      names = "--all",
      description = "List every region, link, backup and problem, also in a large cluster.")
  private boolean showAll;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException {
    StatusScreen screen = new StatusScreen(commandOutput);
    screen.printLine("Address   %s  (%s)".formatted(client.endpoint(), describeClusterSource()));
    ApiClient quickClient = client.withTimeout(TIMEOUT);
    SessionJson session = quickClient.call(AccountApi.GET_SESSION);
    RegionApi.RegionsJson cluster = quickClient.call(RegionApi.LIST_REGIONS);
    List<RegionJson> regions = cluster.regions();
    List<Problem> problems = quickClient.call(RegionApi.LIST_PROBLEMS).problems();
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("endpoint", client.endpoint());
    result.put("source", describeClusterSource());
    result.put("problems", problems);
    result.put("regions", regions);
    result.put("program", cluster.program());
    boolean isSummary =
        !showAll && !commandOutput.asJson() && regions.size() > MAX_REGIONS_IN_TABLES;
    screen.printLine("Console   " + consoleUrl());
    if (isSummary) {
      screen.printReleases(cluster);
    } else {
      printPrograms(cluster);
    }
    printAccount(session, isSummary ? screen::printRow : screen::printLine);
    List<LinkJson> links = List.of();
    if (session.scope().isEmpty()) {
      // A summary needs no links: a closed link is listed as a problem while a copy waits for it.
      if (!isSummary) {
        links = quickClient.call(RegionApi.LIST_LINKS).links();
      }
      boolean isAdministrator = session.role() == AccountRole.ADMINISTRATOR;
      ListFilter firstOnly =
          (isAdministrator ? ListFilter.NONE.allAccounts() : ListFilter.NONE).limit(1);
      JobApi.JobsJson runningJobs =
          quickClient.call(JobApi.LIST_JOBS, firstOnly.state(JobState.RUNNING));
      int jobCount = runningJobs.total();
      int operationCount = quickClient.call(JobApi.LIST_OPERATIONS, firstOnly).total();
      result.put("links", links);
      result.put("runningJobs", jobCount);
      result.put("runningOperations", operationCount);
      printRunningCounts(jobCount, operationCount, screen);
      if (isSummary && jobCount > 0) {
        printCopies(quickClient, runningJobs.jobs().get(0), isAdministrator, screen);
      }
    }
    if (commandOutput.asJson() && session.role() == AccountRole.ADMINISTRATOR) {
      result.put("restore", quickClient.call(RecoveryApi.GET_RESTORE));
      result.put("certificates", quickClient.call(SiteApi.LIST_CERTIFICATES).certificates());
    }
    Optional<BackupApi.BackupsJson> backups =
        session.role() == AccountRole.ADMINISTRATOR
            ? Optional.of(quickClient.call(BackupApi.GET_BACKUPS))
            : Optional.empty();
    backups.ifPresent(backupStatus -> result.put("backups", backupStatus));
    commandOutput.result(session, result);
    if (isSummary) {
      screen.printRegions(regions);
      backups
          .filter(backupStatus -> backupStatus.recoveryKey().isPresent())
          .ifPresent(screen::printBackups);
      screen.printProblems(problems, Instant.now());
    } else {
      printTables(regions, links, backups);
      problems.forEach(this::printProblem);
    }
    exitWith(problems.stream().anyMatch(Problem::needsPerson) ? ExitCode.FAILED : ExitCode.DONE);
  }

  /** Shows how far the version of the newest running job has come. */
  private static void printCopies(
      ApiClient client, JobJson job, boolean isAdministrator, StatusScreen screen)
      throws IOException, InterruptedException {
    if (job.name().isPresent()) {
      ListFilter filter = ListFilter.NONE.name(job.name().get()).versions(1);
      client
          .call(VersionApi.LIST_NAMES, isAdministrator ? filter.allAccounts() : filter)
          .names()
          .stream()
          .filter(versions -> versions.owner().equals(job.account()))
          .flatMap(versions -> versions.versions().stream())
          .filter(version -> job.version().equals(Optional.of(version.version())))
          .forEach(version ->
              screen.printRow(
                  "Copies    %s is in %s"
                      .formatted(ImageNames.version(job), RegionProgress.summary(version))));
    }
  }

  private void printTables(
      List<RegionJson> regions, List<LinkJson> links, Optional<BackupApi.BackupsJson> backups) {
    commandOutput.line("");
    commandOutput.table(
        List.of("REGION", "AGENTS", "COPIES", "STORAGE", "KEYS", "FREE"),
        regions.stream().map(StatusCommand::row).toList());
    RegionLinkTable.print(links, commandOutput);
    if (backups.flatMap(BackupApi.BackupsJson::recoveryKey).isPresent()) {
      commandOutput.line("");
      BackupTable.print(backups.get(), commandOutput);
    }
  }

  private void printPrograms(RegionApi.RegionsJson cluster) {
    SoftwareReleaseSummary summary = new SoftwareReleaseSummary();
    cluster.regions().forEach(site -> summary.add(site.region().value(), site.program()));
    summary.ofSites(cluster.program(), commandOutput.columns()).forEach(commandOutput::line);
  }

  private static void printAccount(SessionJson session, Consumer<String> out) {
    String rights =
        session
            .scope()
            .map(scope -> "this key may only " + scope.describe())
            .orElse(DisplayText.constant(session.role()));
    out.accept("Account   %s (%s)".formatted(session.accountId(), rights));
    session
        .keyExpiresAt()
        .ifPresent(
            expiresAt -> out.accept("Expires   " + DisplayText.expiry(expiresAt, Instant.now())));
  }

  private void printRunningCounts(int jobCount, int operationCount, StatusScreen screen) {
    screen.printLine(
        jobCount == 0
            ? "Jobs      0 running"
            : "Jobs      %d running or paused; see: %s"
                .formatted(jobCount, hints().command("job list")));
    if (operationCount > 0) {
      screen.printLine(
          "Pending   %s; see: %s"
              .formatted(
                  Plurals.of(operationCount, "operation"), hints().command("operation list")));
    }
  }

  private static List<String> row(RegionJson region) {
    return List.of(
        region.region().value(),
        region.agents()
            + region
                .lastSeenAt()
                .filter(lastSeenAt -> region.agents() == 0)
                .map(lastSeenAt ->
                    " (seen %s)".formatted(QuantityFormat.age(lastSeenAt, Instant.now())))
                .orElse(""),
        String.valueOf(region.running()),
        RegionHealthText.store(region),
        RegionHealthText.keys(region),
        RegionHealthText.space(region, region.storeFreeBytes()));
  }

  private void printProblem(Problem problem) {
    commandOutput.line("");
    ProblemFormatter.of(problem, hints(), Instant.now()).forEach(commandOutput::line);
  }
}
