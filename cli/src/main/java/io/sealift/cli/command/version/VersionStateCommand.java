package io.sealift.cli.command.version;

import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.DryRunOption;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.VersionChange;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code rollback}, {@code withdraw}, {@code release}, {@code pin} or {@code unpin} of a version.
 * These change only metadata.
 */
@Command
public class VersionStateCommand extends ClientCommand {

  private final ApiRoute<VersionChange, NameJson> route;
  private final String outcome;

  @Parameters(
      index = "0",
      paramLabel = "VERSION",
      description = "The version, as web:7 or web@DIGEST, or the id of one of its images.")
  private String versionArgument = "";

  @Mixin private DryRunOption dryRun = new DryRunOption();

  /**
   * Creates a command that calls {@code route}.
   *
   * @param outcome the version's new state for the success message, such as "pinned"
   */
  public VersionStateCommand(ApiRoute<VersionChange, NameJson> route, String outcome) {
    this.route = route;
    this.outcome = outcome;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    change(client, versionArgument);
  }

  final void change(ApiClient client, String version)
      throws IOException, InterruptedException, CommandFailure {
    if (dryRun.isSet()) {
      dryRun.preview(
          client,
          commandOutput,
          route,
          new VersionChange(ImageNameLookup.reference(client, version), force()));
      return;
    }
    ImageJson image;
    try {
      image = new ResourceResolver(client).image(version, Optional.empty()).image();
    } catch (CommandFailure | RestFailure e) {
      boolean isMissing =
          e instanceof RestFailure restFailure
              ? restFailure.isNotFound()
              : ((CommandFailure) e).exitCode() == ExitCode.NOT_FOUND;
      if (isMissing && changeDeleted(client, version)) {
        return;
      }
      throw e;
    }
    if (route.equals(VersionApi.ROLLBACK_VERSION)) {
      // Only the user's own words let the coordinator refuse a name that is ambiguous.
      client.dryRun(route, new VersionChange(ImageNameLookup.reference(client, version), force()));
    }
    // For a rollback, send the image's id instead of its name, so that a retried request cannot
    // roll back a second version.
    String reference =
        route.equals(VersionApi.ROLLBACK_VERSION)
            ? image.imageId().value()
            : ImageNameLookup.reference(client, version);
    NameJson imageName = client.call(route, new VersionChange(reference, force()));
    commandOutput.result(
        imageName, Map.of("version", image.version()), awaitSites(imageName, image.version()));
    boolean isReleasePending =
        route.equals(VersionApi.RELEASE_VERSION)
            && imageName.versions().stream()
                .anyMatch(candidate ->
                    candidate.version() == image.version()
                        && candidate.state() != VersionState.RELEASED);
    commandOutput.line(
        "%s is %s; %s"
            .formatted(
                ImageNames.version(image),
                isReleasePending ? (image.withdrawn() ? "no longer withdrawn" : "queued") : outcome,
                ImageVersionTable.describeLatest(imageName)));
    printConsequences();
  }

  private Map<String, Object> awaitSites(NameJson imageName, int number)
      throws InterruptedException {
    if (route.equals(VersionApi.ROLLBACK_VERSION) || route.equals(VersionApi.WITHDRAW_VERSION)) {
      return siteSync()
          .warnOfLaggingSites(
              region ->
                  imageName.versions().stream()
                      .anyMatch(candidate ->
                          regions(imageName, candidate.version()).contains(region.value())),
              "may still serve a withdrawn version as " + imageName.name());
    }
    if (route.equals(VersionApi.RELEASE_VERSION)) {
      Optional<VersionJson> released =
          imageName.versions().stream()
              .filter(candidate -> candidate.version() == number)
              .findFirst();
      if (released.isPresent()) {
        return siteSync().awaitRelease(imageName.name(), released.get());
      }
      siteSync().await();
    }
    return Map.of();
  }

  private boolean force() {
    return spec().commandLine().getParseResult().hasMatchedOption("--force");
  }

  /**
   * Applies the command to a deleted version, such as {@code web:7}: {@code withdraw} forbids
   * importing the same content again, and {@code release} lifts that ban. Returns false if nothing
   * was done, because this is another command or the coordinator has no record of the version.
   */
  private boolean changeDeleted(ApiClient client, String version)
      throws IOException, InterruptedException {
    boolean isRelease = route.equals(VersionApi.RELEASE_VERSION);
    if (!isRelease && !route.equals(VersionApi.WITHDRAW_VERSION)) {
      return false;
    }
    NameJson imageName;
    try {
      imageName = client.call(route, new VersionChange(version, force()));
    } catch (RestFailure e) {
      if (e.isNotFound()) {
        return false;
      }
      throw e;
    }
    commandOutput.result(imageName);
    commandOutput.line(
        (isRelease
                ? "%s was deleted; its build may be imported again; %s"
                : "there is no %s; its import is refused from now on; %s")
            .formatted(version, ImageVersionTable.describeLatest(imageName)));
    return true;
  }

  private static List<String> regions(NameJson imageName, int number) {
    return imageName.versions().stream()
        .filter(version -> version.version() == number)
        .flatMap(version -> version.regions().stream())
        .map(copy -> copy.region().value())
        .toList();
  }
}
