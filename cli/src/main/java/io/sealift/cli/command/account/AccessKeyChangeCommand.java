package io.sealift.cli.command.account;

import io.sealift.cli.argument.UrlPathIdValidator;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.DryRunOption;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.CopyJobId;
import io.sealift.model.Plurals;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.AccessScopeJson;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.AccessKeyJson;
import io.sealift.protocol.api.AccountApi.DisableRequest;
import io.sealift.protocol.api.AccountApi.DisabledAccessKey;
import io.sealift.protocol.api.AccountApi.ImportedVersion;
import io.sealift.protocol.api.AccountApi.UndoneRecords;
import io.sealift.protocol.api.Empty;
import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that changes one access key. */
public abstract class AccessKeyChangeCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The access key's id.")
  private String accessKeyId = "";

  @Mixin DryRunOption dryRun = new DryRunOption();

  /** {@code account key-enable}: enables a disabled access key. */
  @Command(description = "Enable an access key.")
  public static final class Enable extends AccessKeyChangeCommand {
    @Override
    protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
      if (dryRun.preview(
          client, commandOutput, AccountApi.ENABLE_ACCESS_KEY.of(account(), key()), new Empty())) {
        return;
      }
      client.call(AccountApi.ENABLE_ACCESS_KEY.of(account(), key()));
      siteSync().await();
      printResult(Map.of("accessKeyId", key()), Map.of());
    }
  }

  /** {@code account key-delete}: deletes an access key. */
  @Command(description = "Delete an access key.")
  public static final class Delete extends AccessKeyChangeCommand {
    @Override
    protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
      var deleteRoute = AccountApi.DELETE_ACCESS_KEY.of(account(), key());
      if (dryRun.preview(client, commandOutput, deleteRoute, new Empty())) {
        return;
      }

      List<RegionId> scope = regionsInScope(client);
      client.call(deleteRoute);
      printResult(Map.of("accessKeyId", key()), warnOfLaggingSites(scope));
    }
  }

  /** {@code account key-disable}: disables an access key, and lists what it has left behind. */
  @Command(
      description =
          "Disable an access key, for example a stolen one, and list what you must still check.")
  public static final class Disable extends AccessKeyChangeCommand {
    @Override
    protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
      var disableRoute = AccountApi.DISABLE_ACCESS_KEY.of(account(), key());
      if (dryRun.preview(
          client, commandOutput, disableRoute, new DisableRequest(Optional.empty()))) {
        return;
      }

      List<RegionId> scope = regionsInScope(client);
      DisabledAccessKey disabled = client.call(disableRoute, new DisableRequest(Optional.empty()));
      disabled.undone().ifPresent(this::describeUndone);
      describeImports(disabled.imported());
      describeHolds(disabled.held());
      describeCopies(disabled.finishedJobs());
      printResult(disabled, warnOfLaggingSites(scope));
    }

    private void describeUndone(UndoneRecords undone) {
      if (undone.hostReports() > 0) {
        printNote(
            "removed %s of this key; genuine hosts need a new key to report again"
                .formatted(Plurals.of(undone.hostReports(), "host report")));
      }
      if (undone.mismatchReports() > 0) {
        printNote(
            "removed %s of wrong bytes".formatted(Plurals.of(undone.mismatchReports(), "report")));
      }
      if (!undone.stoppedJobs().isEmpty()) {
        printNote("stopped its running jobs: " + ShortList.of(undone.stoppedJobs()));
      }
    }

    private void describeHolds(List<String> versions) throws CommandFailure {
      if (!versions.isEmpty()) {
        printNote(
            "its holds still keep these versions, because a VM may need them: "
                + ShortList.of(versions));
        String purpose =
            "to see the holds, before you release a false one with 'disk detach --hold'";
        printNote(
            hints().hint(Remedy.of(purpose, "image show", versions.get(0)).forAccount(account())));
      }
    }

    private void describeCopies(List<CopyJobId> jobs) throws CommandFailure {
      if (!jobs.isEmpty()) {
        printNote("its finished copies stay: " + ShortList.of(jobs));
        printNote(
            hints().hint(Remedy.of("to check one", "job show", jobs.get(0)).forAccount(account())));
      }
    }

    private void describeImports(List<ImportedVersion> imported) throws CommandFailure {
      if (!imported.isEmpty()) {
        printNote("this key has imported these versions; retention now keeps the older ones:");
      }
      for (ImportedVersion version : imported) {
        String repeats = version.repeats().map("; the same build as "::concat).orElse("");
        printNote(
            "  %s, %s%s"
                .formatted(
                    version.version(),
                    QuantityFormat.age(version.importedAt(), Instant.now()),
                    repeats));
      }
      // A withdrawal affects all versions with the same content. So leave out a version that
      // repeats an older one: withdrawing it would also withdraw the genuine older version.
      Object[] builds =
          imported.stream()
              .filter(version -> version.repeats().isEmpty())
              .map(ImportedVersion::version)
              .toArray();

      if (builds.length > 0) {
        String purpose = "if it was stolen, remove your own versions from this command, and run it";
        printNote(hints().hint(Remedy.of(purpose, "image withdraw", builds).forAccount(account())));
      }
      for (ImportedVersion version : imported) {
        if (version.repeats().isPresent()) {
          String purpose = "if hosts must not get that older build";
          printNote(
              hints()
                  .hint(
                      Remedy.of(purpose, "image delete", version.version()).forAccount(account())));
        }
      }
    }
  }

  final String account() throws CommandFailure {
    return UrlPathIdValidator.require("ACCOUNT", accountId);
  }

  final String key() throws CommandFailure {
    return UrlPathIdValidator.require("KEY", accessKeyId);
  }

  final void printResult(Object result, Map<String, Object> laggingSites) {
    commandOutput.result(result, laggingSites);
    commandOutput.line(accessKeyId);
  }

  final AccessKeyJson fetchKey(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    return AccountListCommand.accounts(client, Optional.of(accountId)).get(0).accessKeys().stream()
        .filter(key -> key.accessKeyId().equals(accessKeyId))
        .findFirst()
        .orElseThrow(() ->
            CommandFailure.notFound(
                "the account %s has no access key %s".formatted(accountId, accessKeyId)));
  }

  /**
   * Returns the regions that the access key is limited to; empty means all. Call it before deleting
   * the key.
   */
  final List<RegionId> regionsInScope(ApiClient client) throws IOException, InterruptedException {
    try {
      return fetchKey(client).scope().map(AccessScopeJson::regions).orElse(List.of());
    } catch (RestFailure | CommandFailure e) {
      // Ignore the error: the following request fails with a clearer message.
      return List.of();
    }
  }

  final Map<String, Object> warnOfLaggingSites(List<RegionId> scope) throws InterruptedException {
    String consequence = "may still accept access key " + accessKeyId;
    return siteSync()
        .warnOfLaggingSites(region -> scope.isEmpty() || scope.contains(region), consequence);
  }
}
