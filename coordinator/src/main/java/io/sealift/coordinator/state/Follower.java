package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.FollowApi.FollowerState;
import io.sealift.protocol.api.FollowApi.HostReport;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.StrictJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The last report of a host that follows an image.
 *
 * @param account the host's account; the followed name may belong to another account that shares it
 * @param heardAt in {@code EngineTime}, so that a stop of the cluster makes no host silent
 */
@JsonTypeName("follower")
public record Follower(NameId nameId, AccountId account, HostReport report, Instant heardAt)
    implements Entity {
  public static final String KIND = "follower/";

  /** A host counts as silent after this time without a report. It reports once an hour, and a large import may delay that. */
  private static final Duration SILENCE = Duration.ofHours(3);

  @Override
  public String key() {
    return prefix(account, nameId)
        + String.join("/", report.region().value(), report.host(), report.entry());
  }

  private static String prefix(AccountId account, NameId nameId) {
    return KIND + account + "/" + nameId + "/";
  }

  /** Returns all hosts of an account. */
  public static List<Follower> of(ClusterState state, AccountId account) {
    return List.copyOf(state.all(Follower.class, KIND + account + "/"));
  }

  /** Returns an account's hosts for a name, by region and name. */
  public static List<Follower> of(ClusterState state, AccountId account, NameId nameId) {
    return List.copyOf(state.all(Follower.class, prefix(account, nameId)));
  }

  /**
   * Returns the {@code image follow} command that sets a new machine up like this host. It has placeholders for the options that a report does not contain.
   */
  public Remedy repetition() {
    String kind = report.entry().substring(report.entry().lastIndexOf('-') + 1);
    List<String> words =
        new ArrayList<>(
            List.of(nameId.account().equals(account) ? nameId.name() : nameId.toString()));
    words.addAll(
        switch (kind) {
          case "run" -> List.of("--run", "PROGRAM");
          case "incus", "glance" -> List.of("--into", kind);
          case "proxmox" -> List.of("--into", "proxmox:STORAGE");
          default -> List.of("--into", "PLATFORM");
        });
    return new Remedy(
        "after the join, repeat there with your --trust and other options", "image follow", words);
  }

  /** Returns the approximate size of this record in a backup, before compression. */
  public long bytes() {
    return StrictJson.bytes(report).length;
  }

  /** Whether the host's template is of a withdrawn version, which may be deleted by now. */
  public boolean hasWithdrawn(ClusterState state) {
    return report
        .version()
        .filter(
            number ->
                NameRecord.of(state, nameId).hasWithdrawn(number)
                    || new NamedVersions(state, nameId)
                        .find(number)
                        .filter(it -> it.has(Version.Status.WITHDRAWN))
                        .isPresent())
        .isPresent();
  }

  /** Returns the host's state. It is unknown while the host's site is offline, unless the host has a withdrawn version: a site must not be able to hide that by going offline. */
  public FollowerState state(ClusterState state) {
    if (RegionAbsence.of(state, report.region()).isPresent()) {
      return hasWithdrawn(state) ? FollowerState.WITHDRAWN : FollowerState.UNKNOWN;
    }
    return lastKnownState(state);
  }

  /** Returns the {@code EngineTime} up to which the host's reports could arrive: when its site went offline, or else the last clock reading. */
  public Instant knownUntil(ClusterState state) {
    return RegionAbsence.of(state, report.region())
        .map(RegionAbsence::since)
        .or(() -> ClockReading.of(state).map(ClockReading::engineTime))
        .orElse(heardAt);
  }

  /** Returns the host's state according to its last report, even if the host's site is offline. */
  public FollowerState lastKnownState(ClusterState state) {
    Instant known = knownUntil(state);
    if (report.hasTimer() && heardAt.plus(SILENCE).isBefore(known)) {
      return FollowerState.SILENT;
    }
    if (hasWithdrawn(state)) {
      return FollowerState.WITHDRAWN;
    }
    NamedVersions versions = new NamedVersions(state, nameId, account);
    Optional<Integer> has = report.version();
    if (has.isPresent() && versions.latest().map(Version::number).equals(has)) {
      return FollowerState.CURRENT;
    }
    // A host does not go back to the older version of a region that is behind.
    boolean hasAllItCan =
        has.flatMap(versions::find).isPresent()
            && versions.latestIn(report.region()).map(it -> it.version().number()).orElse(0)
                <= has.get();
    return hasAllItCan ? FollowerState.WAITING : FollowerState.BEHIND;
  }
}
