package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The release status and metadata of an image version. The record exists as long as one of the
 * version's images does. A version without a record counts as released.
 *
 * @param label free text of the user, such as a build number
 * @param importer empty if it was not imported, or is a copy from another account
 * @param pinned whether retention must keep it
 * @param expiredAt when the version expired in each region, in {@code EngineClock}
 * @param copies the rule's last job for each region that lacks it
 * @param signatures the verified publisher signatures, oldest first
 * @param createdAt the creation time of the version's first image; set only once that image is
 *     deleted
 * @param readyAt the time of day since which a {@code READY} version has waited for an approval
 * @param pilotSince when the test at the present pilots began, in {@code EngineClock}
 * @param recovery present if a restore or a rebuild has found the version, or a site's proof about
 *     it
 * @param held true if a request would have released it in passing; otherwise absent
 */
@JsonTypeName("image-version")
@RecordBuilder
public record Version(
    VersionId id,
    Status status,
    Optional<String> label,
    Optional<ImportedFrom> importedFrom,
    Optional<Importer> importer,
    boolean pinned,
    Map<RegionId, Instant> expiredAt,
    List<Copy> copies,
    List<PublisherSignature> signatures,
    Optional<Instant> createdAt,
    Optional<Instant> readyAt,
    Optional<Instant> pilotSince,
    Optional<Recovery> recovery,
    @JsonFlag boolean held)
    implements Entity, VersionBuilder.With {

  public static final String KIND = "version/";

  public Version {
    expiredAt = Collections.unmodifiableMap(new TreeMap<>(expiredAt));
    copies = List.copyOf(copies);
    signatures = List.copyOf(signatures);
  }

  /**
   * The life cycle of a version under a replication rule. Without a rule, a version is released
   * from its start.
   *
   * <pre>
   *   WAITING ──► CANDIDATE ──► READY ──► RELEASED ◄──► WITHDRAWN
   *      └────────────┴──► SKIPPED
   * </pre>
   *
   * <p>A version is UNSIGNED in place of the first three while it lacks a required signature.
   */
  public enum Status {
    /**
     * The version is still being imported, or waits while another version is the release candidate.
     * It may already be copied to regions.
     */
    WAITING,
    /** The one version that is being copied for its release. */
    CANDIDATE,
    /** The version has reached all required regions, and waits for its release. */
    READY,
    RELEASED,
    /** A newer version has overtaken this one before its release, or a rollback has skipped it. */
    SKIPPED,
    WITHDRAWN,
    /**
     * The version lacks a required signature. It is neither copied nor released, and does not cause
     * older versions to expire.
     */
    UNSIGNED;

    public boolean isOpen() {
      return this == WAITING || this == CANDIDATE || this == READY;
    }
  }

  /**
   * The replication rule's last job that copies the version to a region.
   *
   * @param tries 1 for the first job, and one more after each failure
   */
  public record Copy(RegionId region, CopyJobId jobId, int tries) {}

  /**
   * The access key that imported a version.
   *
   * @param trusted false if the key has expired, or was disabled or deleted without a successor
   */
  public record Importer(String accessKeyId, boolean trusted) {}

  /**
   * What a restored or rebuilt journal has learned about a version from the sites.
   *
   * @param foundIn the epoch of the journal that has found the version in a store; absent if the
   *     journal already had the version
   * @param refills whether its rule must copy it back to the region that imported it
   */
  @RecordBuilder
  public record Recovery(Optional<Long> foundIn, Proof proof, boolean refills)
      implements VersionRecoveryBuilder.With {
    public static final Recovery NONE = new Recovery(Optional.empty(), Proof.NONE, false);
  }

  /**
   * What the sites' signed views show about a version. A later constant overrides an earlier one.
   */
  public enum Proof {
    NONE,
    /** The version was waiting for a person or a pilot, so it may have failed its test. */
    UNAPPROVED,
    RELEASED
  }

  /**
   * Whether only a person or a pilot's test may release this version, whatever its rule says now.
   * The rule under which it was waiting has changed or may have been lost with the journal, or the
   * access key of its import is no longer valid.
   */
  public boolean needsApproval() {
    return status != Status.RELEASED
        && (isHeld()
            || !isTrusted()
            || recovery
                .filter(recoveryInfo -> recoveryInfo.proof() == Proof.UNAPPROVED)
                .isPresent());
  }

  /** Whether only a person may release this version, and not even a pilot's test. */
  public boolean isHeld() {
    return held;
  }

  /** Whether decisions may rest on the import of this version; see {@link Importer#trusted}. */
  public boolean isTrusted() {
    return importer.map(Importer::trusted).orElse(true);
  }

  public static Version of(EntityLookup state, VersionId id) {
    return state.find(Version.class, key(id)).orElseGet(() -> withoutRecord(id));
  }

  /** Returns the state of a version that has no record. */
  public static Version withoutRecord(VersionId id) {
    return VersionBuilder.builder()
        .id(id)
        .status(Status.RELEASED)
        .expiredAt(Map.of())
        .copies(List.of())
        .signatures(List.of())
        .build();
  }

  public static String key(VersionId id) {
    return KIND + id.nameId() + "/" + id.number();
  }

  @Override
  public String key() {
    return key(id);
  }

  public int number() {
    return id.number();
  }

  public boolean has(Status expectedStatus) {
    return status == expectedStatus;
  }

  public Optional<Copy> copyTo(RegionId region) {
    return copies.stream().filter(copy -> copy.region().equals(region)).findFirst();
  }

  public Version withTrust(boolean trusted) {
    return withImporter(importer.map(current -> new Importer(current.accessKeyId(), trusted)));
  }

  /**
   * Returns a pinned or unpinned copy. Pinning resets the retention grace period, which starts
   * again after the version is unpinned.
   */
  public Version withPin(boolean isPinned) {
    return withPinned(isPinned).withExpiredAt(isPinned ? Map.of() : expiredAt);
  }

  /**
   * Sets the replication rule's last copy job for a region, or removes it if {@code newCopy} is
   * empty.
   */
  public Version withCopy(RegionId region, Optional<Copy> newCopy) {
    return withCopies(
        Stream.concat(
                copies.stream().filter(copy -> !copy.region().equals(region)), newCopy.stream())
            .toList());
  }

  /** Whether a replication rule has started this target. */
  public static boolean isCopiedByRule(EntityLookup state, TargetId target) {
    return state
        .job(target.jobId())
        .flatMap(CopyJob::imageVersion)
        .flatMap(version -> of(state, version).copyTo(target.region()))
        .filter(copy -> copy.jobId().equals(target.jobId()))
        .isPresent();
  }
}
