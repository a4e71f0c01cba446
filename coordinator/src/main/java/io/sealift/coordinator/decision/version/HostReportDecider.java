package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.rules.ImageReference;
import io.sealift.coordinator.rules.RequestFieldValidator;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi.HostRemoval;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TextSanitizer;
import java.util.List;
import java.util.stream.Stream;

/** Stores and removes the reports of the hosts that follow an account's images. */
record HostReportDecider(DecisionContext context, AccountId account) implements Decider {
  /**
   * The maximum number of hosts that may follow one image. The limit is per region, so that one
   * site's access key cannot crowd out other sites.
   */
  private static final int MOST_HOSTS = 200;

  /**
   * The maximum total size of an account's host reports in one region: about 2,500 reports without
   * errors. The reports are part of the backup, and a branch site accepts only backups up to 4 MiB.
   */
  private static final int MOST_BYTES = 512 << 10;

  private static final int MOST_IMAGE_CHARACTERS = 256;

  String note(HostReport report) {
    ImageNameId nameId = ImageReference.require(state(), account, report.image()).named().id();
    RegionId region =
        RequestFieldValidator.region("region", report.region().value(), state().regions());
    if (report.image().length() > MOST_IMAGE_CHARACTERS) {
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
    FollowingHost follower = new FollowingHost(nameId, account, report, engineTime());
    if (state().find(follower.key()).isEmpty() && in(nameId, region).count() >= MOST_HOSTS) {
      throw RefusedException.conflict(
              "host", "%d hosts in %s follow this image already".formatted(MOST_HOSTS, region))
          .remedy(
              "to forget one",
              "image follow",
              report.image(),
              "--region",
              region,
              "--stop",
              "--host",
              "HOST");
    }
    requireRoom(follower);
    changes().put(follower.heard(engineTime(), report.hasTimer()));
    return nameId.name();
  }

  private void requireRoom(FollowingHost follower) {
    RegionId region = follower.report().region();
    long added =
        follower.bytes()
            - state()
                .find(FollowingHost.class, follower.key())
                .map(FollowingHost::bytes)
                .orElse(0L);
    if (added > 0 && state().counts().reportBytes(account, region) + added > MOST_BYTES) {
      // Make room by dropping reports about deleted image names, which users cannot remove.
      FollowingHost.of(state(), account).stream()
          .filter(host -> state().names().numbers(host.nameId()).findAny().isEmpty())
          .forEach(host -> changes().remove(host.key()));
      if (state().counts().reportBytes(account, region) + added > MOST_BYTES) {
        throw RefusedException.conflict(
                "host",
                "the hosts of account %s in %s have used up their %d KiB for reports"
                    .formatted(account, region, MOST_BYTES >> 10))
            .remedy(
                "to forget one",
                "image follow",
                "NAME",
                "--region",
                region,
                "--stop",
                "--host",
                "HOST");
      }
    }
  }

  private static void requireName(String field, String name) {
    if (!name.matches("[\\w.-]{1,64}")) {
      throw RefusedException.invalid(
          field, "must have 1 to 64 letters, digits, dots, hyphens and underscores");
    }
  }

  private Stream<FollowingHost> in(ImageNameId nameId, RegionId region) {
    return FollowingHost.of(state(), account, nameId).stream()
        .filter(follower -> follower.report().region().equals(region));
  }

  String remove(HostRemoval host) {
    ImageNameId nameId = ImageReference.require(state(), account, host.image()).named().id();
    List<FollowingHost> found =
        in(nameId, host.region())
            .filter(it -> it.report().host().equals(host.host()))
            .filter(it -> host.entry().map(it.report().entry()::equals).orElse(true))
            .toList();
    if (found.isEmpty()) {
      throw RefusedException.notFound(
              "host", "no such host in %s follows %s".formatted(host.region(), host.image()))
          .remedy("to see all", "image list", host.image(), "--json");
    }
    found.forEach(follower -> changes().remove(follower.key()));
    return nameId.name();
  }
}
