package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.json.JsonFlag;
import io.sealift.runtime.json.StrictJson;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The last report of a host that follows an image.
 *
 * @param account the host's account; the followed name may belong to another account that shares it
 * @param heardAt when the report arrived, in {@code EngineClock}, so that the cluster's downtime
 *     does not make reports look overdue
 * @param watched true while the host keeps repeating this report. The engine then has the time of
 *     the last repetition in memory, and {@code heardAt} may be old
 * @param accessKeyId the access key that sent the report, or its successor; absent in reports from
 *     before release 0.3.0
 */
@JsonTypeName("follower")
@RecordBuilder
public record FollowingHost(
    ImageNameId nameId,
    AccountId account,
    HostReport report,
    Instant heardAt,
    @JsonFlag boolean watched,
    Optional<String> accessKeyId)
    implements Entity, FollowingHostBuilder.With {
  public static final String KIND = "follower/";

  /**
   * A host counts as silent after this time without a report. It reports once an hour, and a large
   * import may delay that.
   */
  public static final Duration SILENCE_TIMEOUT = Duration.ofHours(3);

  public FollowingHost(ImageNameId nameId, AccountId account, HostReport report, Instant heardAt) {
    this(nameId, account, report, heardAt, false, Optional.empty());
  }

  public FollowingHost reportedAt(Instant at, boolean keepsReporting) {
    return withHeardAt(at).withWatched(keepsReporting);
  }

  /** Whether this access key has sent the report, or has inherited it. */
  public boolean usesAccessKey(String key) {
    return accessKeyId.equals(Optional.of(key));
  }

  public boolean keepsReporting() {
    return watched;
  }

  @Override
  public String key() {
    return prefix(account, nameId)
        + String.join("/", report.region().value(), report.host(), report.entry());
  }

  private static String prefix(AccountId account, ImageNameId nameId) {
    return KIND + account + "/" + nameId + "/";
  }

  /** Returns all hosts of an account. */
  public static List<FollowingHost> of(EntityLookup state, AccountId account) {
    return List.copyOf(state.all(FollowingHost.class, KIND + account + "/"));
  }

  /** Returns the account's hosts that follow this image name, ordered by region and host name. */
  public static List<FollowingHost> of(EntityLookup state, AccountId account, ImageNameId nameId) {
    return List.copyOf(state.all(FollowingHost.class, prefix(account, nameId)));
  }

  /**
   * Returns a suggested {@code image follow} command for a machine that replaces this host. Values
   * that the host did not report are placeholders, as in {@code web --into proxmox:STORAGE}.
   */
  public Remedy followCommand() {
    String kind = report.entry().substring(report.entry().lastIndexOf('-') + 1);
    List<String> arguments =
        new ArrayList<>(
            List.of(nameId.account().equals(account) ? nameId.name() : nameId.toString()));
    arguments.addAll(
        switch (kind) {
          case "run" -> List.of("--run", "PROGRAM");
          case "incus", "glance" -> List.of("--into", kind);
          case "proxmox" -> List.of("--into", "proxmox:STORAGE");
          case "dir" -> List.of("--into", "dir:PATH");
          default -> List.of("--into", "PLATFORM");
        });
    return new Remedy(
        "after the join, repeat there with your --trust and other options",
        "image follow",
        arguments);
  }

  /** Returns the approximate size of this record in a backup, before compression. */
  public long bytes() {
    return StrictJson.bytes(report).length;
  }

  /**
   * Returns the time until which a newer report from this host could have arrived: when its site
   * went offline, or else the engine's last clock reading. The report's age is measured up to this
   * {@code EngineClock} time, so that a site's outage does not make the host look silent.
   */
  public Instant knownUntil(EntityLookup state) {
    return RegionAbsence.of(state, report.region())
        .map(RegionAbsence::since)
        .or(() -> ClockReading.of(state).map(ClockReading::engineTime))
        .orElse(heardAt);
  }

  /** Whether the host has a timer, but has not reported for {@link #SILENCE_TIMEOUT}. */
  public boolean isSilent(EntityLookup state) {
    return report.hasTimer()
        && !keepsReporting()
        && heardAt.plus(SILENCE_TIMEOUT).isBefore(knownUntil(state));
  }
}
