package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A region as users see it.
 *
 * @param agents number of running agents
 * @param contact whether the head office hears the site
 * @param lastSeenAt when an agent was last heard; absent if that is not known
 * @param program the oldest Sealift release among the running agents, or else the last known
 *     release
 * @param store absent while no agent runs
 * @param keyProtection absent while no agent runs
 * @param storeFreeBytes exactly 1 PiB for a bucket without a limit
 * @param storeUsedBytes the space that the files of all its images take, in which a shared file
 *     counts once; absent until a running agent has measured it
 * @param storeMissing whether the agents cannot find the region's store, so that no image in the
 *     region can be used
 * @param storeUnknown whether the store has snapshots of a lost journal, until a rebuild
 * @param keyRing whether the agents have the key ring with all keys that the cluster knows
 * @param keyRingProblem why an agent refuses the key ring; only for administrators
 * @param running number of targets that are being created in the region
 * @param waiting number of targets in the region's queue
 * @param bytesPerSecond plain bytes that are being copied to the region
 * @param damagedSnapshots number of damaged snapshots of the caller's account; for administrators,
 *     of all accounts
 * @param lostImages number of lost images of the same accounts
 * @param brokenImages up to 10 of their damaged and lost images
 * @param via the hub from which the region fetches
 * @param limitBytesPerSecond the calendar's rate now: 0 for off, absent for no limit
 * @param maxOfflineSeconds how long the site serves its hosts without a coordinator; absent for no
 *     limit
 * @param sendLimit absent if the region may always send at full speed
 * @param machineZone the time zone of the site's machine, as a default for its calendar; absent if
 *     it is unknown or UTC
 * @param revision of its settings, for the header {@code If-Match}
 */
@RecordBuilder
public record RegionJson(
    RegionId region,
    int agents,
    SiteContact contact,
    Optional<Instant> lastSeenAt,
    Optional<ProgramJson> program,
    Optional<StoreJson> store,
    Optional<KeyProtectionJson> keyProtection,
    long storeFreeBytes,
    long storeTotalBytes,
    Optional<Long> storeUsedBytes,
    boolean storeMissing,
    boolean storeUnknown,
    KeyRingCondition keyRing,
    Optional<String> keyRingProblem,
    long running,
    long waiting,
    long bytesPerSecond,
    long damagedSnapshots,
    long lostImages,
    List<BrokenImage> brokenImages,
    ScrubJson scrub,
    Optional<RegionId> via,
    BandwidthCalendar calendar,
    Optional<Long> limitBytesPerSecond,
    Optional<Long> maxOfflineSeconds,
    Optional<SendLimit> sendLimit,
    Optional<String> machineZone,
    Optional<String> revision) {

  /**
   * How fast a region may send to all other regions together.
   *
   * @param bytesPerSecond the calendar's rate now: 0 for off, absent for no limit
   */
  public record SendLimit(BandwidthCalendar calendar, Optional<Long> bytesPerSecond) {}

  /** A damaged or lost image. Its name ends with its version, as in {@code web:7}. */
  public record BrokenImage(ImageId imageId, String name, AccountId owner, ImageStatus status) {}
}
