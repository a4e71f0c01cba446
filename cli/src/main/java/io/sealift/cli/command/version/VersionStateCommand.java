package io.sealift.cli.command.version;

import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.VersionChange;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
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
  private String given = "";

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
    change(client, given);
  }

  final void change(ApiClient client, String version)
      throws IOException, InterruptedException, CommandFailure {
    ImageJson image;
    try {
      image = new ResourceResolver(client).image(version, Optional.empty()).image();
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
    if (route.equals(VersionApi.ROLLBACK_VERSION)) {
      requireUnambiguous(client, version, image.name());
    }
    // For a rollback, send the image's id instead of its name, so that a retried request cannot
    // roll back a second version.
    String reference =
        route.equals(VersionApi.ROLLBACK_VERSION)
            ? image.imageId().value()
            : ImageNameLookup.reference(client, version);
    NameJson named = client.call(route, new VersionChange(reference, force()));
    printout.result(named, Map.of("version", image.version()), awaitSites(named, image.version()));
    boolean isOnlyAllowed =
        route.equals(VersionApi.RELEASE_VERSION)
            && named.versions().stream()
                .anyMatch(
                    each ->
                        each.version() == image.version()
                            && !each.state().is(VersionState.RELEASED));
    printout.line(
        "%s is %s; %s"
            .formatted(
                ImageNames.version(image),
                isOnlyAllowed
                    ? (image.withdrawn().orElse(false) ? "no longer withdrawn" : "queued")
                    : outcome,
                ImageVersionTable.latest(named)));
    if (outcome.equals("withdrawn")) {
      adviseAfterWithdrawal(named, image);
    } else if (route.equals(VersionApi.RELEASE_VERSION) && !isOnlyAllowed) {
      named.versions().stream()
          .filter(each -> each.version() == image.version() && !each.waitsFor().isEmpty())
          .forEach(
              each ->
                  note(
                      "not yet in %s; hosts there keep their version until it arrives"
                          .formatted(ShortList.of(each.waitsFor()))));
    }
  }

  /** Refuses a bare name while pilots use another version. The coordinator gets only an id. */
  private static void requireUnambiguous(ApiClient client, String given, String name)
      throws IOException, InterruptedException, CommandFailure {
    if (!List.of(name, name + ":latest").contains(given.substring(given.indexOf('/') + 1))) {
      return;
    }
    for (VersionJson version :
        ImageNameLookup.find(client, name, 1).map(NameJson::versions).orElse(List.of())) {
      if (!version.pilots().isEmpty()) {
        String reference = name + ":" + version.version();
        throw CommandFailure.refused("name the version, because the pilots use " + reference)
            .with(Remedy.of("to take the pilots back", "image rollback", reference));
      }
    }
  }

  private Map<String, Object> awaitSites(NameJson named, int number) throws InterruptedException {
    if (route.equals(VersionApi.ROLLBACK_VERSION) || route.equals(VersionApi.WITHDRAW_VERSION)) {
      return sites()
          .warnOfLaggingSites(
              region ->
                  named.versions().stream()
                      .anyMatch(each -> regions(named, each.version()).contains(region.value())),
              "may still serve a withdrawn version as " + named.name());
    }
    if (route.equals(VersionApi.RELEASE_VERSION)) {
      Optional<VersionJson> released =
          named.versions().stream().filter(each -> each.version() == number).findFirst();
      if (released.isPresent()) {
        return sites().awaitRelease(named.name(), released.get());
      }
      sites().await();
    }
    return Map.of();
  }

  private Optional<Boolean> force() {
    return Optional.of(spec().commandLine().getParseResult().hasMatchedOption("--force"));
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
    NameJson named;
    try {
      named = client.call(route, new VersionChange(version, force()));
    } catch (RestFailure e) {
      if (e.isNotFound()) {
        return false;
      }
      throw e;
    }
    printout.result(named);
    printout.line(
        (isRelease
                ? "%s was deleted; its build may be imported again; %s"
                : "there is no %s; its import is refused from now on; %s")
            .formatted(version, ImageVersionTable.latest(named)));
    return true;
  }

  private void adviseAfterWithdrawal(NameJson named, ImageJson image) {
    int withdrawn = image.version();
    for (VersionJson passed : named.versions()) {
      int number = passed.version();
      if (passed.state().is(VersionState.WITHDRAWN)
          && number != withdrawn
          && image
              .digest()
              .filter(digest -> passed.digest().equals(Optional.of(digest)))
              .isPresent()) {
        note("%s:%d has the same digest, and is withdrawn too".formatted(named.name(), number));
      }
      if (passed.state().is(VersionState.SKIPPED)
          && number > named.latest().orElse(0)
          && number < withdrawn) {
        note(
            "%s:%d is skipped, because it was not %s; to use it later: %s"
                .formatted(
                    named.name(),
                    number,
                    named.rule().flatMap(NameJson.Rule::pilots).isPresent()
                        ? "approved or not complete"
                        : "complete",
                    program().command("image release", named.name() + ":" + number)));
      }
    }
    if (named.rule().isEmpty() && named.latest().isPresent()) {
      List<String> lacking = new ArrayList<>(regions(named, withdrawn));
      lacking.removeAll(regions(named, named.latest().get()));
      if (!lacking.isEmpty()) {
        String regions = String.join(",", lacking);
        note(
            "the latest is not in %s; to copy it: %s"
                .formatted(
                    ShortList.of(lacking),
                    program().command("image copy", named.name(), "--to", regions)));
      }
    }
  }

  private static List<String> regions(NameJson named, int number) {
    return named.versions().stream()
        .filter(version -> version.version() == number)
        .flatMap(version -> version.regions().stream())
        .map(copy -> copy.region().value())
        .toList();
  }
}
