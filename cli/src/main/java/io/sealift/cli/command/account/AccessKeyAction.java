package io.sealift.cli.command.account;

import io.sealift.api.AccountApi;
import io.sealift.api.AccountApi.DisableRequest;
import io.sealift.api.AccountApi.DisabledAccessKey;
import io.sealift.api.AccountApi.ImportedVersion;
import io.sealift.api.ApiRoute;
import io.sealift.api.Remedy;
import io.sealift.cli.argument.PathSteps;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.SiteBarrier;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.Amounts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.copy.RegionId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Enables, disables or deletes an access key. */
@Command
public final class AccessKeyAction extends ClientCommand {
  private final ApiRoute<?, ?> route;

  @Parameters(index = "0", paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The access key's id.")
  private String accessKeyId = "";

  public AccessKeyAction(ApiRoute<?, ?> route) {
    this.route = route;
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    String account = PathSteps.require("ACCOUNT", accountId);
    String key = PathSteps.require("KEY", accessKeyId);
    Object result = Map.of("accessKeyId", key);
    Map<String, Object> behind = Map.of();
    if (route.equals(AccountApi.ENABLE_ACCESS_KEY)) {
      client.call(AccountApi.ENABLE_ACCESS_KEY.of(account, key));
      sites().await();
    } else {
      List<RegionId> scope = scope(client);
      if (route.equals(AccountApi.DELETE_ACCESS_KEY)) {
        client.call(AccountApi.DELETE_ACCESS_KEY.of(account, key));
      } else {
        DisabledAccessKey disabled =
            client.call(
                AccountApi.DISABLE_ACCESS_KEY.of(account, key),
                new DisableRequest(Optional.empty()));
        describe(disabled.imported());
        result = disabled;
      }
      behind = sitesBehind(sites(), scope, key);
    }
    printout.result(result, behind);
    printout.line(key);
    return ExitCode.DONE;
  }

  private void describe(List<ImportedVersion> imported) {
    if (!imported.isEmpty()) {
      note("this key has imported these versions; retention now keeps the older ones:");
    }
    for (ImportedVersion each : imported) {
      String repeats =
          each.repeats()
              .map("; it repeats %s, so delete it if it is unwanted"::formatted)
              .orElse("");
      note(
          "  %s, %s%s"
              .formatted(each.version(), Amounts.age(each.importedAt(), Instant.now()), repeats));
    }
    // A thief can import a good build again, and its withdrawal would take the original along.
    Object[] builds =
        imported.stream()
            .filter(each -> each.repeats().isEmpty())
            .map(ImportedVersion::version)
            .toArray();
    if (builds.length > 0) {
      String purpose =
          "if it was stolen, leave out the versions that you trust, and run as account "
              + accountId;
      note(program().hint(Remedy.of(purpose, "image withdraw", builds)));
    }
  }

  /** Empty for all regions. After a deletion, it would be too late to ask. */
  private List<RegionId> scope(ApiClient client) throws IOException, InterruptedException {
    try {
      return AccountList.accounts(client, Optional.of(accountId)).get(0).accessKeys().stream()
          .filter(key -> key.accessKeyId().equals(accessKeyId))
          .flatMap(key -> key.scope().stream())
          .flatMap(scope -> scope.regions().stream())
          .toList();
    } catch (RestFailure | CommandFailure e) {
      // The action itself gets the better refusal.
      return List.of();
    }
  }

  static Map<String, Object> sitesBehind(SiteBarrier sites, List<RegionId> scope, String key)
      throws InterruptedException {
    return sites.behind(
        region -> scope.isEmpty() || scope.contains(region), "may still accept access key " + key);
  }
}
