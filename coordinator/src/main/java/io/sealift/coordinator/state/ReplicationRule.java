package io.sealift.coordinator.state;

import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.publisher.PublisherKey;
import io.sealift.protocol.publisher.PublisherSignature;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Specifies the regions to which the versions of an image name are copied, and how many versions
 * are kept.
 *
 * @param allRegions whether it covers all regions, also those that are added later
 * @param targets the explicitly listed regions
 * @param optional the regions that a release does not wait for
 * @param keep how many released versions stay, 1 or more. Without it, nothing is deleted
 * @param keepIn per-region overrides of {@code keep}
 * @param maxWaitSeconds how long releases wait for an absent region; empty for no limit
 * @param graceSeconds the time from the expiry of a version to its deletion
 * @param manual whether a complete version waits for an approval; always true with pilots
 * @param transfer how imports and copies send blocks; empty if the cluster's settings decide
 * @param trust one of these keys must have signed a version; empty if no signature is required
 * @param excluded the exceptions to {@code allRegions}
 * @param pilots empty if no region uses a version before its release
 */
@RecordBuilder
public record ReplicationRule(
    boolean allRegions,
    List<Target> targets,
    List<RegionId> optional,
    Optional<Integer> keep,
    Map<RegionId, Integer> keepIn,
    Optional<Long> maxWaitSeconds,
    long graceSeconds,
    boolean manual,
    Optional<TransferMode> transfer,
    List<PublisherKey> trust,
    List<RegionId> excluded,
    Optional<Pilots> pilots)
    implements ReplicationRuleBuilder.With {

  /** The default values for the fields that the request for a new rule omits. */
  public static final ReplicationRule DEFAULTS =
      ReplicationRuleBuilder.builder()
          .allRegions(false)
          .targets(List.of())
          .optional(List.of())
          .keepIn(Map.of())
          .maxWaitSeconds(Optional.of(NameJson.Rule.DEFAULT_WAIT_SECONDS))
          .graceSeconds(Duration.ofDays(1).toSeconds())
          .manual(false)
          .trust(List.of())
          .excluded(List.of())
          .build();

  public ReplicationRule {
    targets = List.copyOf(targets);
    optional = List.copyOf(optional);
    trust = List.copyOf(trust);
    excluded = List.copyOf(excluded);
    // A test without any pilot would pass every version.
    pilots = pilots.filter(pilotConfig -> !pilotConfig.regions().isEmpty());
    keepIn = Collections.unmodifiableMap(new TreeMap<>(keepIn));
  }

  /**
   * A target region of the replication rule, with the encryption key for new copies in that region.
   */
  public record Target(RegionId region, KeyReference keyReference) {}

  /**
   * The regions in which the name also means a {@code READY} version, as in a canary release.
   *
   * @param releaseAfterSeconds how long they use a version before their hosts' reports release it;
   *     empty if only a user does
   */
  public record Pilots(List<RegionId> regions, Optional<Long> releaseAfterSeconds) {
    public Pilots {
      regions = List.copyOf(regions);
    }

    Pilots without(RegionId region) {
      return new Pilots(
          regions.stream().filter(other -> !other.equals(region)).toList(), releaseAfterSeconds);
    }
  }

  public List<RegionId> pilotRegions() {
    return pilots.map(Pilots::regions).orElse(List.of());
  }

  public Optional<Long> releaseAfterSeconds() {
    return pilots.flatMap(Pilots::releaseAfterSeconds);
  }

  /**
   * Returns the trusted publisher key that made the signature. Empty if this rule does not trust
   * the signer.
   */
  public Optional<PublisherKey> signerOf(PublisherSignature signature) {
    return trust.stream().filter(key -> key.fingerprint().equals(signature.signer())).findFirst();
  }

  public boolean covers(RegionId region) {
    return allRegions
        ? !excluded.contains(region)
        : targets.stream().anyMatch(target -> target.region().equals(region));
  }

  /** Returns the regions in {@code clusterRegions} that this rule covers, sorted by id. */
  public List<RegionId> regions(Set<RegionId> clusterRegions) {
    return clusterRegions.stream().filter(this::covers).sorted().toList();
  }

  /** Returns the covered regions that are not optional. */
  public List<RegionId> required(Set<RegionId> clusterRegions) {
    return regions(clusterRegions).stream().filter(region -> !optional.contains(region)).toList();
  }

  /** Returns how many released versions the region keeps; empty if it keeps all. */
  public Optional<Integer> keep(RegionId region) {
    return Optional.ofNullable(keepIn.get(region)).or(() -> keep);
  }

  public KeyReference keyIn(RegionId region) {
    return targets.stream()
        .filter(target -> target.region().equals(region))
        .map(Target::keyReference)
        .findFirst()
        .orElse(KeyReference.DEFAULT);
  }

  public ReplicationRule without(RegionId region) {
    List<Target> remainingTargets =
        targets.stream().filter(target -> !target.region().equals(region)).toList();
    Map<RegionId, Integer> remainingKeepIn = new TreeMap<>(keepIn);
    remainingKeepIn.remove(region);
    return withTargets(remainingTargets)
        .withKeepIn(remainingKeepIn)
        .withPilots(pilots.map(pilotConfig -> pilotConfig.without(region)))
        .withExcluded(excluded.stream().filter(other -> !other.equals(region)).toList())
        .withOptional(optional.stream().filter(other -> !other.equals(region)).toList());
  }
}
