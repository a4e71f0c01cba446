package io.sealift.cli.command.account;

import io.sealift.cli.argument.UrlPathIdValidator;
import io.sealift.cli.command.ClientCommand;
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
import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** A command that changes one access key. */
public abstract class AccessKeyChangeCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The access key's id.")
  private String accessKeyId = "";

  /** {@code account key-enable}: enables a disabled access key. */
  @Command(description = "Enable an access key.")
  public static final class Enable extends AccessKeyChangeCommand {
    @Override
    protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
      client.call(AccountApi.ENABLE_ACCESS_KEY.of(account(), key()));
      sites().await();
      done(Map.of("accessKeyId", key()), Map.of());
    }
  }

  /** {@code account key-delete}: deletes an access key. */
  @Command(description = "Delete an access key.")
  public static final class Delete extends AccessKeyChangeCommand {
    @Override
    protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
      var deletion = AccountApi.DELETE_ACCESS_KEY.of(account(), key());
      List<RegionId> scope = scope(client);
      client.call(deletion);
      done(Map.of("accessKeyId", key()), sitesBehind(scope));
    }
  }

  /** {@code account key-disable}: disables an access key, and lists what it has left behind. */
  @Command(
      description =
          "Disable an access key, for example a stolen one, and list what you must still check.")
  public static final class Disable extends AccessKeyChangeCommand {
    @Override
    protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
      var disabling = AccountApi.DISABLE_ACCESS_KEY.of(account(), key());
      List<RegionId> scope = scope(client);
      DisabledAccessKey disabled = client.call(disabling, new DisableRequest(Optional.empty()));
      disabled.undone().ifPresent(this::describeUndone);
      describe(disabled.imported());
      describeHolds(disabled.held().orElse(List.of()));
      describeCopies(disabled.finishedJobs().orElse(List.of()));
      done(disabled, sitesBehind(scope));
    }

    private void describeUndone(UndoneRecords undone) {
      if (undone.hostReports() > 0) {
        note(
            "removed %s of this key; genuine hosts need a new key to report again"
                .formatted(Plurals.of(undone.hostReports(), "host report")));
      }
      if (undone.mismatchReports() > 0) {
        note("removed %s of wrong bytes".formatted(Plurals.of(undone.mismatchReports(), "report")));
      }
      if (!undone.stoppedJobs().isEmpty()) {
        note("stopped its running jobs: " + ShortList.of(undone.stoppedJobs()));
      }
    }

    private void describeHolds(List<String> versions) throws CommandFailure {
      if (!versions.isEmpty()) {
        note(
            "its holds still keep these versions, because a VM may need them: "
                + ShortList.of(versions));
        String purpose = "if no VM of yours uses one of them";
        note(
            program()
                .hint(
                    Remedy.of(purpose, "image delete", versions.get(0), "--force")
                        .forAccount(account())));
      }
    }

    private void describeCopies(List<CopyJobId> jobs) throws CommandFailure {
      if (!jobs.isEmpty()) {
        note("its finished copies stay: " + ShortList.of(jobs));
        note(
            program()
                .hint(Remedy.of("to check one", "job show", jobs.get(0)).forAccount(account())));
      }
    }

    private void describe(List<ImportedVersion> imported) throws CommandFailure {
      if (!imported.isEmpty()) {
        note("this key has imported these versions; retention now keeps the older ones:");
      }
      for (ImportedVersion each : imported) {
        String repeats = each.repeats().map("; the same build as "::concat).orElse("");
        note(
            "  %s, %s%s"
                .formatted(
                    each.version(), QuantityFormat.age(each.importedAt(), Instant.now()), repeats));
      }
      // A withdrawal affects all versions with the same content. So leave out a version that
      // repeats an older one: withdrawing it would also withdraw the genuine older version.
      Object[] builds =
          imported.stream()
              .filter(each -> each.repeats().isEmpty())
              .map(ImportedVersion::version)
              .toArray();

      if (builds.length > 0) {
        String purpose = "if it was stolen, remove your own versions from this command, and run it";
        note(program().hint(Remedy.of(purpose, "image withdraw", builds).forAccount(account())));
      }
      for (ImportedVersion each : imported) {
        if (each.repeats().isPresent()) {
          String purpose = "if hosts must not get that older build";
          note(
              program()
                  .hint(Remedy.of(purpose, "image delete", each.version()).forAccount(account())));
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

  final void done(Object result, Map<String, Object> behind) {
    printout.result(result, behind);
    printout.line(accessKeyId);
  }

  final AccessKeyJson listed(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    return AccountListCommand.accounts(client, Optional.of(accountId)).get(0).accessKeys().stream()
        .filter(key -> key.accessKeyId().equals(accessKeyId))
        .findFirst()
        .orElseThrow(
            () ->
                CommandFailure.notFound(
                    "the account %s has no access key %s".formatted(accountId, accessKeyId)));
  }

  /**
   * Returns the regions that the access key is limited to; empty means all. Call it before deleting
   * the key.
   */
  final List<RegionId> scope(ApiClient client) throws IOException, InterruptedException {
    try {
      return listed(client).scope().map(AccessScopeJson::regions).orElse(List.of());
    } catch (RestFailure | CommandFailure e) {
      // Ignore the error: the following request fails with a clearer message.
      return List.of();
    }
  }

  final Map<String, Object> sitesBehind(List<RegionId> scope) throws InterruptedException {
    String consequence = "may still accept access key " + accessKeyId;
    return sites()
        .warnOfLaggingSites(region -> scope.isEmpty() || scope.contains(region), consequence);
  }
}
