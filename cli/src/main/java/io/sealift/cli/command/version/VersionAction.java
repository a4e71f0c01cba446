package io.sealift.cli.command.version;

import io.sealift.api.ApiRoute;
import io.sealift.api.FamilyJson;
import io.sealift.api.ImageJson;
import io.sealift.api.VersionApi;
import io.sealift.api.VersionApi.VersionChange;
import io.sealift.api.VersionJson;
import io.sealift.api.VersionJson.VersionState;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code rollback}, {@code withdraw}, {@code release}, {@code pin} or {@code unpin} of a version.
 * No byte moves.
 */
@Command
public class VersionAction extends ClientCommand {

  private final ApiRoute<VersionChange, FamilyJson> route;
  private final String outcome;

  @Parameters(
      index = "0",
      paramLabel = "VERSION",
      description = "The version, as web:7 or web@DIGEST, or the id of one of its images.")
  private String given = "";

  /** The outcome is the state of the version afterwards, in words. */
  public VersionAction(ApiRoute<VersionChange, FamilyJson> route, String outcome) {
    this.route = route;
    this.outcome = outcome;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    change(client, given);
  }

  final void change(ApiClient client, String version)
      throws IOException, InterruptedException, CommandFailure {
    ImageJson image;
    try {
      image = new ObjectFinder(client).image(version, Optional.empty()).image();
    } catch (CommandFailure | RestFailure e) {
      boolean isMissing =
          e instanceof RestFailure rest
              ? rest.isNotFound()
              : ((CommandFailure) e).exitCode() == ExitCode.NOT_FOUND;
      if (isMissing && changeDeleted(client, version)) {
        return;
      }
      throw e;
    }
    // The request names a fixed version, so that a repeated one cannot roll back twice.
    String reference =
        route.equals(VersionApi.ROLLBACK_VERSION)
            ? image.imageId().value()
            : Families.reference(client, version);
    FamilyJson family = client.call(route, new VersionChange(reference, force()));
    printout.result(family, Map.of("version", image.version()), awaitSites(family));
    boolean isOnlyAllowed =
        route.equals(VersionApi.RELEASE_VERSION)
            && family.versions().stream()
                .anyMatch(
                    each ->
                        each.version() == image.version()
                            && !each.state().is(VersionState.RELEASED));
    printout.line(
        "%s is %s; %s"
            .formatted(
                ImageNames.version(image),
                isOnlyAllowed ? "no longer withdrawn" : outcome,
                FamilyTable.latest(family)));
    if (outcome.equals("withdrawn")) {
      adviseAfterWithdrawal(family, image);
    }
  }

  private Map<String, Object> awaitSites(FamilyJson family) throws InterruptedException {
    if (route.equals(VersionApi.ROLLBACK_VERSION) || route.equals(VersionApi.WITHDRAW_VERSION)) {
      return sites()
          .behind(
              region ->
                  family.versions().stream()
                      .anyMatch(each -> regions(family, each.version()).contains(region.value())),
              "may still serve a withdrawn version as " + family.name());
    }
    if (route.equals(VersionApi.RELEASE_VERSION)) {
      sites().await();
    }
    return Map.of();
  }

  private Optional<Boolean> force() {
    return Optional.of(spec().commandLine().getParseResult().hasMatchedOption("--force"));
  }

  /** Begins or ends the withdrawal of a build that no version has. Returns false if it cannot. */
  private boolean changeDeleted(ApiClient client, String version)
      throws IOException, InterruptedException {
    boolean isRelease = route.equals(VersionApi.RELEASE_VERSION);
    if (!isRelease && !route.equals(VersionApi.WITHDRAW_VERSION)) {
      return false;
    }
    FamilyJson family;
    try {
      family = client.call(route, new VersionChange(version, force()));
    } catch (RestFailure e) {
      if (e.isNotFound()) {
        return false;
      }
      throw e;
    }
    printout.result(family);
    printout.line(
        (isRelease
                ? "%s was deleted; its build may be imported again; %s"
                : "there is no %s; its import is refused from now on; %s")
            .formatted(version, FamilyTable.latest(family)));
    return true;
  }

  private void adviseAfterWithdrawal(FamilyJson family, ImageJson image) {
    int withdrawn = image.version();
    for (VersionJson passed : family.versions()) {
      int number = passed.version();
      if (passed.state().is(VersionState.WITHDRAWN)
          && number != withdrawn
          && image
              .digest()
              .filter(digest -> passed.digest().equals(Optional.of(digest)))
              .isPresent()) {
        note("%s:%d has the same digest, and is withdrawn too".formatted(family.name(), number));
      }
      if (passed.state().is(VersionState.SKIPPED)
          && number > family.latest().orElse(0)
          && number < withdrawn) {
        note(
            "%s:%d is skipped, because it was not complete; to use it later: %s"
                .formatted(
                    family.name(),
                    number,
                    program().command("image release", family.name() + ":" + number)));
      }
    }
    if (family.rule().isEmpty() && family.latest().isPresent()) {
      List<String> lacking = new ArrayList<>(regions(family, withdrawn));
      lacking.removeAll(regions(family, family.latest().get()));
      if (!lacking.isEmpty()) {
        String regions = String.join(",", lacking);
        note(
            "the latest is not in %s; to copy it: %s"
                .formatted(
                    regions, program().command("image copy", family.name(), "--to", regions)));
      }
    }
  }

  private static List<String> regions(FamilyJson family, int number) {
    return family.versions().stream()
        .filter(version -> version.version() == number)
        .flatMap(version -> version.regions().stream())
        .map(copy -> copy.region().value())
        .toList();
  }
}
