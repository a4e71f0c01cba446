package io.sealift.coordinator.policy.copy;

import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.CatalogPolicy.TagInheritance;
import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.ImageUsabilityValidator;
import io.sealift.coordinator.policy.QuotaValidator;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.TransferMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Validates requests to copy images and snapshots, for all APIs. Has no side effects.
 *
 * <p>{@code encrypt} and the source decide which key wraps the copy's own data key:
 *
 * <ul>
 *   <li>{@code encrypt} is true: the given customer key or the region's service key.
 *   <li>{@code encrypt} is false or absent, and the source uses the default key of its region: the
 *       default key of the target region.
 *   <li>{@code encrypt} is absent, and the source uses another key: the target region's service
 *       key.
 * </ul>
 *
 * <p>Without {@code encrypt}, a key set by the replication rule takes precedence. A region that
 * requires encryption refuses {@code encrypt: false}, and handles a missing {@code encrypt} as
 * true.
 */
public final class CopyRequestValidator {
  public static final int DEFAULT_PRIORITY = 5;

  private final ClusterState state;
  private final CatalogPolicy policy;
  private final int maxTargets;
  private final AccountScopedLookup lookup;

  public CopyRequestValidator(
      ClusterState state, CatalogPolicy policy, int maxTargets, AccountId account) {
    this.state = state;
    this.policy = policy;
    this.maxTargets = maxTargets;
    this.lookup = new AccountScopedLookup(state, account);
  }

  /** Handles a refused target: a dry run collects the refusal, and a real request throws it. */
  @FunctionalInterface
  private interface TargetRefusals {
    void add(RegionId region, RefusedException refusal);
  }

  /**
   * The result of checking each target on its own.
   *
   * @param plan contains only the accepted targets
   * @param refused the refused targets with their reasons
   */
  public record DryRunResult(CopyPlan plan, Map<RegionId, Refusal> refused) {
    public DryRunResult {
      refused = Map.copyOf(refused);
    }
  }

  /** The image or snapshot to copy. For an image, the system disk's snapshot is listed first. */
  private record Source(RegionId region, Optional<CopySource> image, List<Snapshot> snapshots) {
    boolean hasNonDefaultKey() {
      return !snapshots.get(0).keyReference().equals(KeyReference.DEFAULT);
    }

    long diskBytes() {
      return snapshots.stream().mapToLong(snapshot -> snapshot.geometry().sizeBytes()).sum();
    }
  }

  /**
   * Checks a copy request, and returns its plan.
   *
   * @throws RefusedException for the first broken rule, for example with {@code NO_SUCH_IMAGE},
   *     {@code NO_SUCH_KEY}, {@code COPY_RUNNING} or {@code VERSION_HAS_OTHER_KEY}
   */
  public CopyPlan check(CopyRequest request, Set<CopyOption> options) {
    return plan(
        request,
        options,
        (region, refusal) -> {
          throw refusal;
        });
  }

  /**
   * Plans a request for a dry run. A refused target is reported next to the accepted ones.
   *
   * @throws RefusedException only if the problem concerns the whole request.
   */
  public DryRunResult dryRun(CopyRequest request) {
    Map<RegionId, Refusal> refused = new HashMap<>();
    CopyPlan plan =
        plan(request, Set.of(), (region, refusal) -> refused.put(region, refusal.refusal()));
    return new DryRunResult(plan, refused);
  }

  private CopyPlan plan(CopyRequest request, Set<CopyOption> options, TargetRefusals refusals) {
    var token = RequestFieldValidator.token(request.requestToken());
    RegionId region = RequestFieldValidator.region("region", request.region(), state.regions());
    List<RegionId> regions = validateTargetRegions(request.targets());
    Source source = resolveSource(request, region, options);
    if (options.contains(CopyOption.LIMITED_SIZE) && source.diskBytes() > policy.maxImageBytes()) {
      throw new RefusedException(
          RefusalReason.IMAGE_TOO_LARGE, "imageId", source.diskBytes(), policy.maxImageBytes());
    }
    Optional<TransferMode> transfer = request.transfer().map(RequestFieldValidator::transfer);
    CopyVersionResolver versionResolver =
        new CopyVersionResolver(state, lookup.account(), options, regions);
    List<CopyPlan.Target> targets = new ArrayList<>();
    for (int i = 0; i < regions.size(); i++) {
      try {
        RegionId targetRegion = regions.get(i);
        String field = "targets[" + i + "]";
        RegionId senderRegion = HubRouting.hubBetween(state, region, targetRegion).orElse(region);
        CopyPlan.Target target =
            planTarget(
                field,
                request.targets().get(i),
                targetRegion,
                source,
                versionResolver,
                policy.transfer(lookup.account(), senderRegion, targetRegion, transfer));
        if (!target.isPresent()) {
          HubRouting.requireAtHub(
              state, field + ".region", source.snapshots(), targetRegion, regions);
        }
        targets.add(target);
      } catch (RefusedException e) {
        refusals.add(regions.get(i), e);
      }
    }
    return new CopyPlan(
        token,
        region,
        source.image().map(CopySource::image),
        source.snapshots(),
        targets,
        RequestFieldValidator.priority(request.priority(), DEFAULT_PRIORITY),
        RequestFieldValidator.rate(request.maxBytesPerSecond()),
        plainBytes(state, source.snapshots()));
  }

  /** Returns how many bytes of the snapshots' blocks hold data. */
  static long plainBytes(ClusterState state, List<Snapshot> snapshots) {
    return snapshots.stream()
        .mapToLong(snapshot -> state.segments().plainBytes(snapshot.snapshotId()))
        .sum();
  }

  private List<RegionId> validateTargetRegions(List<CopyTargetRequest> targets) {
    if (targets.isEmpty()) {
      throw RefusedException.invalid("targets", "must name a region");
    }
    if (targets.size() > maxTargets) {
      throw RefusedException.invalid(
              "targets",
              "one copy takes up to %d regions (copy.max-targets), not %d"
                  .formatted(maxTargets, targets.size()))
          .remedy("for more, set a rule", "image replicate", "NAME", "--to", "REGIONS");
    }
    Set<RegionId> seen = new HashSet<>();
    List<RegionId> regions = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      String field = "targets[" + i + "].region";
      RegionId region =
          RequestFieldValidator.region(
              RefusalReason.UNKNOWN_TARGET_REGION, field, targets.get(i).region(), state.regions());
      if (!seen.add(region)) {
        throw RefusedException.invalid(field, region + " is named twice");
      }
      regions.add(region);
    }
    return regions;
  }

  private Source resolveSource(CopyRequest request, RegionId region, Set<CopyOption> options) {
    if (request.imageId().isPresent() == request.snapshotId().isPresent()) {
      throw RefusedException.invalid(
          "imageId", "exactly one of imageId and snapshotId must be given");
    }
    if (request.snapshotId().isPresent()) {
      Snapshot snapshot = lookup.requireDisk("snapshotId", region, request.snapshotId().get());
      return new Source(region, Optional.empty(), List.of(snapshot));
    }
    String requestedImage = request.imageId().orElseThrow();
    String id =
        options.contains(CopyOption.ALWAYS_NEW_IMAGE)
            ? requestedImage
            : ImageReference.find(state, lookup.account(), requestedImage)
                .filter(reference -> reference.image().isEmpty())
                .map(reference -> reference.exactlyIn(region).imageId().value())
                .orElse(requestedImage);
    CopySource image =
        CopySource.find(state, lookup.account(), region, id)
            .orElseThrow(() ->
                AccountScopedLookup.noImage(AccountScopedLookup.describeInRegion(id, region)));
    requireReady(image);
    List<Snapshot> snapshots = new ArrayList<>();
    for (SnapshotId snapshotId : image.image().snapshots()) {
      snapshots.add(lookup.requireAvailable("imageId", snapshotId));
    }
    return new Source(region, Optional.of(image), snapshots);
  }

  private void requireReady(CopySource source) {
    Image image = source.image();
    if (image.isBeingCreated() && image.source().isPresent()) {
      throw new RefusedException(
          RefusalReason.IMAGE_BEING_COPIED, "imageId", image.imageId(), image.jobId());
    }
    ImageUsabilityValidator.require(state, image);
    if (!source.isReady()) {
      throw new RefusedException(
          RefusalReason.IMAGE_NOT_AVAILABLE, "imageId", image.imageId(), source.status());
    }
  }

  private CopyPlan.Target planTarget(
      String field,
      CopyTargetRequest targetRequest,
      RegionId region,
      Source source,
      CopyVersionResolver versionResolver,
      TransferMode transfer) {
    Set<CopyOption> options = versionResolver.options();
    requireValidEncryptionAndRegion(field, targetRequest, region, source);
    Image.Attributes attributes = attributes(field, targetRequest, source, options);

    Optional<VersionId> version =
        source
            .image()
            .flatMap(image ->
                versionResolver.resolve(field, image.image(), targetRequest.name(), region));
    Optional<KeyReference> ruleKey =
        targetRequest.encrypt().isEmpty()
            ? version.flatMap(id -> lookup.ruleKey(field + ".keyId", id.nameId(), region))
            : Optional.empty();
    KeyReference key =
        ruleKey.orElseGet(() -> selectKey(field, targetRequest, region, source, options));
    // Without "encrypt", also accept an existing copy under the default key: an earlier request may
    // have read a source with a different key, and so have chosen a different target key.
    List<KeyReference> acceptableKeys =
        targetRequest.encrypt().orElse(false) ? List.of(key) : List.of(key, KeyReference.DEFAULT);
    CopyPlan.Target target =
        new CopyPlan.Target(
            region,
            key,
            attributes,
            retention(field, targetRequest, source),
            transfer,
            bases(field + ".baseId", targetRequest, region, source, transfer),
            version,
            version.flatMap(
                id -> versionResolver.findExistingImage(field, id, region, acceptableKeys)));
    if (source.image().isPresent() && !target.isPresent()) {
      // A copy within one region must set "encrypt", or it would only duplicate its source. A copy
      // under another name is exempt, except in the ECS API (ALWAYS_NEW_IMAGE).
      boolean duplicatesSource =
          options.contains(CopyOption.ALWAYS_NEW_IMAGE)
              || version.equals(source.image().map(image -> image.image().version()));
      if (duplicatesSource
          && source.image().get().needsEncryption(region)
          && !targetRequest.encrypt().orElse(false)) {
        throw new RefusedException(RefusalReason.SAME_REGION, field + ".encrypt", region);
      }
      requireCanCreateImage(field, targetRequest, region, source.image().get().image(), options);
    }
    if (!target.isPresent()) {
      QuotaValidator.requireCopyFits(
          state, lookup.account(), field + ".region", region, source.snapshots());
    }
    return target;
  }

  private void requireValidEncryptionAndRegion(
      String field, CopyTargetRequest target, RegionId region, Source source) {
    boolean encrypt = target.encrypt().orElse(false);
    if (target.keyId().isPresent() && !encrypt) {
      throw new RefusedException(RefusalReason.KEY_WITHOUT_ENCRYPT, field + ".keyId");
    }
    if (source.image().isPresent() && !source.image().get().mayCopyTo(region)) {
      throw new RefusedException(RefusalReason.SHARED_IMAGE_LEAVES_REGION, field + ".region");
    }
    if (source.image().isEmpty() && source.region().equals(region)) {
      throw new RefusedException(RefusalReason.SNAPSHOT_IN_SAME_REGION, field + ".region");
    }
    if (source.hasNonDefaultKey() && target.encrypt().equals(Optional.of(false))) {
      throw new RefusedException(RefusalReason.SOURCE_HAS_OWN_KEY, field + ".encrypt");
    }
    if (target.encrypt().equals(Optional.of(false)) && policy.encrypts(region)) {
      throw new RefusedException(RefusalReason.ENCRYPTION_REQUIRED, field + ".encrypt", region);
    }
  }

  private KeyReference selectKey(
      String field,
      CopyTargetRequest target,
      RegionId region,
      Source source,
      Set<CopyOption> options) {
    if (target.keyId().isPresent()) {
      return lookup.requireEncryptingKey(field + ".keyId", region, target.keyId().get());
    }
    boolean encrypts =
        target.encrypt().orElse(policy.encrypts(region))
            || (source.hasNonDefaultKey() && !options.contains(CopyOption.DEFAULT_KEY));
    return encrypts ? KeyReference.SERVICE : KeyReference.DEFAULT;
  }

  private Image.Attributes attributes(
      String field, CopyTargetRequest target, Source source, Set<CopyOption> options) {
    target.name().ifPresent(name -> RequestFieldValidator.name(field + ".name", name));
    RequestFieldValidator.description(field + ".description", target.description());
    lookup.requireGroup(field + ".resourceGroup", target.resourceGroup());
    Map<String, String> tags = target.tags().orElse(Map.of());
    RequestFieldValidator.newTags(field + ".tags", tags);
    Optional<Image.Attributes> sourceAttributes =
        source.image().map(image -> image.image().attributes());
    String sourceName =
        sourceAttributes.map(Image.Attributes::name).orElse(source.snapshots().get(0).name());
    boolean inheritsTexts = !options.contains(CopyOption.NO_INHERITED_TEXTS);
    Map<String, String> inheritedTags =
        policy.inheritance() == TagInheritance.INHERITED
            ? source.image().map(CopySource::tags).orElse(Map.of())
            : Map.of();
    return new Image.Attributes(
        target.name().orElse(inheritsTexts ? sourceName : ""),
        target
            .description()
            .or(() ->
                inheritsTexts
                    ? sourceAttributes.flatMap(Image.Attributes::description)
                    : Optional.empty()),
        target.resourceGroup(),
        RequestFieldValidator.mergeTags(field + ".tags", inheritedTags, tags));
  }

  private void requireCanCreateImage(
      String field,
      CopyTargetRequest target,
      RegionId region,
      Image image,
      Set<CopyOption> options) {
    lookup.requireNotCopied(field + ".region", image.imageId(), region);
    if (options.contains(CopyOption.UNIQUE_NAMES) && target.name().isPresent()) {
      lookup.requireFreeName(field + ".name", region, target.name().get(), Optional.empty());
    }
    lookup.requireBelowImageLimit(field + ".region", region, policy.maxImages());
  }

  /**
   * Returns the snapshots that the request specifies as the base for a delta transfer, or an empty
   * list if it specifies no base.
   */
  private List<SnapshotId> bases(
      String field,
      CopyTargetRequest target,
      RegionId region,
      Source source,
      TransferMode transfer) {
    if (target.baseId().isEmpty()) {
      return List.of();
    }
    RequestFieldValidator.requireBaseAllowed(field, transfer);
    String id = target.baseId().get();
    return source.image().isPresent()
        ? lookup.requireDisks(field, region, id)
        : List.of(lookup.requireDisk(field, region, id).snapshotId());
  }

  private static Optional<Integer> retention(
      String field, CopyTargetRequest target, Source source) {
    if (source.image().isPresent() && target.retentionDays().isPresent()) {
      throw RefusedException.invalid(
          field + ".retentionDays", "allowed only for a copy of a snapshot");
    }
    return RequestFieldValidator.retention(field + ".retentionDays", target.retentionDays());
  }
}
