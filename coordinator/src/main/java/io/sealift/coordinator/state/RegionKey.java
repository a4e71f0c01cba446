package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.KeyState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A key of a region's key service, as the region's agents last reported it.
 *
 * @param missingVersions the versions that the region's key ring lacks now
 * @param lostVersions the key versions that were declared permanently lost; all versions if the key
 *     was destroyed
 */
@JsonTypeName("key")
public record RegionKey(
    KeyDescription description, List<Integer> missingVersions, List<Integer> lostVersions)
    implements Entity {
  public static final String KIND = "key/";

  public RegionKey {
    missingVersions = List.copyOf(missingVersions);
    lostVersions = List.copyOf(lostVersions);
  }

  public RegionKey(KeyDescription description) {
    this(description, List.of(), List.of());
  }

  /**
   * Returns a copy updated with the key metadata that an agent has reported. If the agent's key
   * ring lacks versions of this key, the reported versions and rotation interval are ignored: such
   * a ring cannot rotate the key, so the journal's values are still current.
   */
  public RegionKey withReportedDescription(KeyDescription reported) {
    return new RegionKey(
        missingVersions.isEmpty()
            ? reported.withVersionsOf(description)
            : reported.withRotationOf(description),
        missingVersions,
        lostVersions);
  }

  /** Returns a copy that marks these key versions as missing from the region's key ring. */
  public RegionKey withMissingVersions(List<Integer> versions) {
    return new RegionKey(
        description,
        versions()
            .filter(version -> versions.contains(version) && !lostVersions.contains(version))
            .toList(),
        lostVersions);
  }

  /** Returns a copy that marks all missing key versions as permanently lost. */
  public RegionKey withMissingVersionsLost() {
    return new RegionKey(
        description,
        List.of(),
        versions()
            .filter(version -> missingVersions.contains(version) || lostVersions.contains(version))
            .toList());
  }

  /**
   * Returns a copy that marks the key as destroyed. The record stays in the journal, so that the
   * key is destroyed again if a key ring is restored from a backup.
   *
   * @param revision the key's change counter; must be at least its value in any copy of the key
   *     ring
   */
  public RegionKey destroyed(long revision, Instant now) {
    Instant deletedAt = description.deletionAt().filter(now::isAfter).orElse(now);
    return new RegionKey(
        description
            .with()
            .state(KeyState.PENDING_DELETION)
            .description("")
            .deletionAt(Optional.of(deletedAt))
            .formerState(Optional.empty())
            .revision(revision)
            .build(),
        List.of(),
        versions().toList());
  }

  /** Whether all versions of the key are destroyed or lost. Such a key is hidden from users. */
  public boolean isDestroyed() {
    return lostVersions.size() >= description.version();
  }

  private Stream<Integer> versions() {
    return IntStream.rangeClosed(1, description.version()).boxed();
  }

  @Override
  public String key() {
    return KIND + description.keyId();
  }

  @Override
  public Set<AccessRight> rights() {
    return description.state() == KeyState.ENABLED
        ? Set.of(AccessRight.key(description.keyId()))
        : Set.of();
  }

  /**
   * Whether the key belongs to the region itself. All accounts use such a key, and no account owns
   * it.
   */
  public boolean isRegionOwned() {
    return description.owner().isEmpty();
  }

  public boolean isVisibleTo(AccountId account) {
    return !isDestroyed() && (isRegionOwned() || description.owner().equals(Optional.of(account)));
  }

  /**
   * Returns a copy that adds the key versions after the current one, up to {@code last}, as
   * permanently lost. Used when an administrator gives up versions that stored snapshots name, but
   * that neither the journal nor the key ring has.
   */
  public RegionKey lostUpTo(int last, Instant now) {
    int first = description.version() + 1;
    KeyRotation oldRotation = description.rotation().orElse(KeyRotation.NONE);
    List<Instant> rotationTimes = new ArrayList<>(oldRotation.madeAt());
    List<Integer> lost = new ArrayList<>(lostVersions);
    for (int version = first; version <= last; version++) {
      rotationTimes.add(now);
      lost.add(version);
    }
    KeyRotation rotation =
        new KeyRotation(rotationTimes, oldRotation.intervalSeconds(), oldRotation.nextAt());
    return new RegionKey(
        description.withVersion(rotationTimes.size() + 1).withRotation(Optional.of(rotation)),
        missingVersions,
        lost);
  }
}
