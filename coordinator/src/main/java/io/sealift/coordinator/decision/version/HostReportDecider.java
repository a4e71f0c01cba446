package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.replication.PilotVersion;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi.HostRemoval;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TextSanitizer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores and removes the reports of the hosts that follow an account's images. Each report counts
 * against its access key, whose limits are below those of the region, so that one key cannot crowd
 * out the others.
 *
 * @param accessKeyId the access key that has sent the command
 */
public record HostReportDecider(
    DecisionContext context, AccountId account, Optional<String> accessKeyId) implements Decider {
  /** The maximum number of hosts in one region that follow one image with one access key. */
  private static final int MAX_HOSTS_PER_KEY = 200;

  private static final int MAX_HOSTS_PER_REGION = 250;

  /**
   * The maximum total size of an access key's host reports in one region: about 2,500 reports
   * without errors. The reports are part of the backup, and a remote site accepts only backups up
   * to 4 MiB.
   */
  private static final int MAX_BYTES_PER_KEY = 512 << 10;

  private static final int MAX_BYTES_PER_REGION = 640 << 10;

  private static final int MAX_IMAGE_CHARACTERS = 256;

  /**
   * Stores a host's report, and returns the image's name.
   *
   * @throws RefusedException if the report is invalid, exceeds a limit, or would replace the report
   *     of another access key
   */
  public String record(HostReport report) {
    ImageNameId nameId = ImageReference.require(state(), account, report.image()).versions().id();
    RegionId region =
        RequestFieldValidator.region("region", report.region().value(), state().regions());
    if (report.image().length() > MAX_IMAGE_CHARACTERS) {
      throw RefusedException.invalid("image", "must be a name without a version");
    }
    requireName("host", report.host());
    requireName("entry", report.entry());
    if (!report.version().map(VersionId::isNumber).orElse(true)) {
      throw RefusedException.invalid("version", "must be 1 to " + VersionId.MAX_NUMBER);
    }
    if (report.error().filter(text -> !text.equals(TextSanitizer.of(text))).isPresent()) {
      throw RefusedException.invalid("error", "must have at most 1000 printable characters");
    }
    FollowingHost host =
        new FollowingHost(nameId, account, report, engineTime()).withAccessKeyId(accessKeyId);
    Optional<FollowingHost> previous = state().find(FollowingHost.class, host.key());
    previous.filter(this::holdsRelease).ifPresent(this::requireMayChange);
    if (previous.filter(this::isOwn).isEmpty()) {
      requireFreeSlot(host, region);
    }
    requireByteQuota(
        host, host.bytes() - previous.filter(this::isOwn).map(FollowingHost::bytes).orElse(0L));
    changes().put(host.reportedAt(engineTime(), report.hasTimer()));
    return nameId.name();
  }

  /** Whether the report is a pilot's failure, which holds the release of the version under test. */
  private boolean holdsRelease(FollowingHost host) {
    ImageVersions versions = new ImageVersions(state(), host.nameId());
    return versions
        .rule()
        .flatMap(rule -> PilotVersion.of(versions, rule))
        .filter(pilot -> pilot.hasFailedOn(host))
        .isPresent();
  }

  private boolean isOwn(FollowingHost host) {
    return host.accessKeyId().equals(accessKeyId);
  }

  /**
   * Keeps a scoped key from removing the report of another key, and from replacing a pilot's
   * failure. Any other report can be replaced: a host may get a new key, and a key that reports
   * first under a host's name must not keep that host's failure out.
   */
  private void requireMayChange(FollowingHost host) {
    boolean isScoped = accessKeyId.filter(state().accessKeys()::isScoped).isPresent();
    Optional<String> holder = host.accessKeyId().filter(state().accessKeys()::isValid);
    if (isScoped
        && holder.isPresent()
        && !isOwn(host)
        && !hasJoinedAgain(host)
        && !host.isSilent(state())) {
      throw withRemedy(
          RefusedException.notPermitted(
              "host",
              "%s reports with another access key, %s"
                  .formatted(host.report().host(), holder.get())),
          host.report().image(),
          host.report().region(),
          host.report().host());
    }
  }

  /** Whether both keys come from a {@code join} of the report's region, as after a restore. */
  private boolean hasJoinedAgain(FollowingHost host) {
    return Stream.of(accessKeyId, host.accessKeyId())
        .map(id ->
            id.flatMap(state().accessKeys()::find).flatMap(Account.StoredAccessKey::joinedRegion))
        .allMatch(Optional.of(host.report().region())::equals);
  }

  private void requireFreeSlot(FollowingHost host, RegionId region) {
    List<FollowingHost> others =
        hostsIn(host.nameId(), region)
            .filter(other -> !other.key().equals(host.key()))
            .filter(state().accessKeys()::isValid)
            .toList();
    if (others.size() >= MAX_HOSTS_PER_REGION
        || others.stream().filter(this::isOwn).count() >= MAX_HOSTS_PER_KEY) {
      throw withRemedy(
          RefusedException.conflict(
              "host", "%d hosts in %s follow this image already".formatted(others.size(), region)),
          host.report().image(),
          region,
          "HOST");
    }
  }

  private void requireByteQuota(FollowingHost host, long addedBytes) {
    RegionId region = host.report().region();
    if (addedBytes <= 0 || hasRoom(region, addedBytes)) {
      return;
    }
    // Drop the reports that no longer count, and those about deleted names, which users cannot
    // remove.
    FollowingHost.of(state(), account).stream()
        .filter(other ->
            !state().accessKeys().isValid(other)
                || state().names().numbers(other.nameId()).findAny().isEmpty())
        .forEach(other -> changes().remove(other.key()));
    if (!hasRoom(region, addedBytes)) {
      throw withRemedy(
          RefusedException.conflict(
              "host",
              "the hosts of account %s in %s have used up their %d KiB for reports"
                  .formatted(account, region, MAX_BYTES_PER_KEY >> 10)),
          "NAME",
          region,
          "HOST");
    }
  }

  private boolean hasRoom(RegionId region, long addedBytes) {
    Map<Optional<String>, Long> usedBytes = state().counts().reportBytes(account, region);
    return usedBytes.getOrDefault(accessKeyId, 0L) + addedBytes <= MAX_BYTES_PER_KEY
        && usedBytes.values().stream().mapToLong(Long::longValue).sum() + addedBytes
            <= MAX_BYTES_PER_REGION;
  }

  private static RefusedException withRemedy(
      RefusedException refusal, String image, RegionId region, String host) {
    return refusal.remedy(
        "to forget one", "image follow", image, "--region", region, "--stop", "--host", host);
  }

  private static void requireName(String field, String name) {
    if (!name.matches("[\\w.-]{1,64}")) {
      throw RefusedException.invalid(
          field, "must have 1 to 64 letters, digits, dots, hyphens and underscores");
    }
  }

  private Stream<FollowingHost> hostsIn(ImageNameId nameId, RegionId region) {
    return FollowingHost.of(state(), account, nameId).stream()
        .filter(follower -> follower.report().region().equals(region));
  }

  /**
   * Removes a host's reports about an image, and returns the image's name.
   *
   * @throws RefusedException if there is no such report, or it belongs to another access key
   */
  public String remove(HostRemoval removal) {
    ImageNameId nameId = ImageReference.require(state(), account, removal.image()).versions().id();
    List<FollowingHost> matches =
        hostsIn(nameId, removal.region())
            .filter(candidate -> candidate.report().host().equals(removal.host()))
            .filter(
                candidate -> removal.entry().map(candidate.report().entry()::equals).orElse(true))
            .toList();
    if (matches.isEmpty()) {
      throw RefusedException.notFound(
              "host", "no such host in %s follows %s".formatted(removal.region(), removal.image()))
          .remedy("to see all", "image list", removal.image(), "--json");
    }
    matches.forEach(this::requireMayChange);
    matches.forEach(follower -> changes().remove(follower.key()));
    return nameId.name();
  }
}
