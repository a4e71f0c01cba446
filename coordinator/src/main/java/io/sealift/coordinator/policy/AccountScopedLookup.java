package io.sealift.coordinator.policy;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.ResourceGroup;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import java.util.List;
import java.util.Optional;

/** Gives access to the objects of one account. Objects of other accounts are treated as missing. */
public record AccountScopedLookup(ClusterState state, AccountId account) {
  private static final String DEFAULT_GROUP = "default";

  /**
   * Checks the account's role.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR} if it is no administrator
   */
  public void requireAdministrator() {
    if (state
        .account(account)
        .filter(caller -> caller.role() == AccountRole.ADMINISTRATOR)
        .isEmpty()) {
      throw new RefusedException(RefusalReason.NOT_ADMINISTRATOR, "account");
    }
  }

  public Optional<Image> image(String id) {
    return state.image(id).filter(image -> image.account().equals(account));
  }

  /**
   * Returns one of the account's images.
   *
   * @param region the region that the image must be in, if the request names one
   * @throws RefusedException with {@code NO_SUCH_IMAGE} if the account has no such image there
   */
  public Image requireImage(Optional<String> region, String id) {
    return image(id)
        .filter(image -> region.isEmpty() || region.get().equals(image.region().value()))
        .orElseThrow(() -> noImage(id));
  }

  public static RefusedException noImage(String id) {
    return new RefusedException(RefusalReason.NO_SUCH_IMAGE, "imageId", id);
  }

  public Optional<Snapshot> snapshot(String id) {
    return state.snapshot(id).filter(snapshot -> snapshot.account().equals(account));
  }

  /**
   * Returns one of the account's snapshots.
   *
   * @throws RefusedException with {@code NO_SUCH_SNAPSHOT} if the account has none with this id
   */
  public Snapshot requireSnapshot(String id) {
    return snapshot(id)
        .orElseThrow(() -> new RefusedException(RefusalReason.NO_SUCH_SNAPSHOT, "snapshotId", id));
  }

  /** Returns the disks of one of the account's images in the region. All of them are available. */
  public List<SnapshotId> requireDisks(String field, RegionId region, String imageId) {
    Image image =
        image(imageId)
            .filter(candidate -> candidate.region().equals(region))
            .orElseThrow(() ->
                new RefusedException(
                    RefusalReason.NO_SUCH_IMAGE, field, describeInRegion(imageId, region)));
    image.snapshots().forEach(disk -> requireAvailable(field, disk));
    return image.snapshots();
  }

  /** Returns one of the account's snapshots in the region, if it is available. */
  public Snapshot requireDisk(String field, RegionId region, String snapshotId) {
    return snapshot(snapshotId)
        .filter(snapshot -> snapshot.region().equals(region))
        .map(snapshot -> requireAvailable(field, snapshot.snapshotId()))
        .orElseThrow(() ->
            new RefusedException(
                RefusalReason.NO_SUCH_SNAPSHOT, field, describeInRegion(snapshotId, region)));
  }

  public static String describeInRegion(String id, RegionId region) {
    return "%s in region %s".formatted(id, region);
  }

  public Snapshot requireAvailable(String field, SnapshotId id) {
    Snapshot snapshot =
        state
            .snapshot(id)
            .orElseThrow(() -> new RefusedException(RefusalReason.NO_SUCH_SNAPSHOT, field, id));
    ImageUsabilityValidator.require(state, field, snapshot);
    return snapshot;
  }

  /**
   * Returns one of the account's jobs.
   *
   * @throws RefusedException with {@code NOT_FOUND} if the job is unknown, archived or of another
   *     account
   */
  public CopyJob requireJob(String id) {
    return state
        .job(id)
        .filter(job -> job.account().equals(account))
        .orElseThrow(() ->
            RefusedException.notFound("jobId", "there is no job " + id + " that can still change"));
  }

  /** Returns the account's encryption key with this id, unless the key has been destroyed. */
  public Optional<KeyDescription> key(String id) {
    return state
        .key(id)
        .filter(key -> !key.isDestroyed())
        .map(RegionKey::description)
        .filter(key -> key.owner().equals(Optional.of(account)));
  }

  public static RefusedException noKey(String field, String id) {
    return new RefusedException(RefusalReason.NO_SUCH_KEY, field, "there is no key " + id);
  }

  /**
   * Resolves the key name or id of a request that sets {@code encrypt}. Refuses unusable keys, and
   * also the region's default key, because {@code encrypt} asks for a service or customer key.
   */
  public KeyReference requireEncryptingKey(String field, RegionId region, String aliasOrId) {
    KeyReference key = requireKey(field, region, aliasOrId);
    if (key.equals(KeyReference.DEFAULT)) {
      throw noKey(field, aliasOrId + " for encrypt; leave both out");
    }
    return key;
  }

  /**
   * Resolves an encryption key by its alias or id, and refuses it unless the account can encrypt
   * new data with it. The region's key service checks the key again when the work starts.
   */
  public KeyReference requireKey(String field, RegionId region, String aliasOrId) {
    if (aliasOrId.equals(KeyReference.SERVICE.value())
        || KeyAlias.BUILT_IN_KEYS.containsKey(aliasOrId)) {
      return KeyAlias.BUILT_IN_KEYS.getOrDefault(aliasOrId, KeyReference.SERVICE);
    }
    String alias = aliasOrId.startsWith(KeyAlias.PREFIX) ? aliasOrId : KeyAlias.PREFIX + aliasOrId;
    String id =
        state.key(aliasOrId).isPresent()
            ? aliasOrId
            : state
                .find(KeyAlias.class, KeyAlias.key(region, account, alias))
                .map(keyAlias -> keyAlias.keyId().value())
                .orElse(aliasOrId);
    Optional<RegionKey> regionKey = state.key(id);
    if (regionKey.filter(RegionKey::isRegionOwned).isPresent()) {
      throw new RefusedException(
          RefusalReason.NO_SUCH_KEY,
          field,
          "key %s belongs to the region; for its service key, give %s"
              .formatted(id, KeyReference.SERVICE));
    }
    KeyDescription key = key(id).orElseThrow(() -> noKey(field, id));
    if (!key.region().equals(region)) {
      throw new RefusedException(
          RefusalReason.NO_SUCH_KEY,
          field,
          "key %s is in region %s, not in %s".formatted(id, key.region(), region));
    }
    if (!regionKey.orElseThrow().missingVersions().isEmpty()) {
      throw new RefusedException(
          RefusalReason.KEY_NOT_ENABLED,
          field,
          KeyDisplayNames.nameOf(state, key.keyId()),
          "missing from the key ring of region " + region);
    }
    if (key.state() != KeyState.ENABLED) {
      throw new RefusedException(
          RefusalReason.KEY_NOT_ENABLED,
          field,
          KeyDisplayNames.nameOf(state, KeyReference.of(key.keyId())),
          key.state().description());
    }
    return KeyReference.of(key.keyId());
  }

  /**
   * Refuses an image name that the account already uses in the region. The image {@code
   * ignoredImage} is ignored.
   */
  public void requireFreeName(
      String field, RegionId region, String name, Optional<ImageId> ignoredImage) {
    boolean taken =
        state.images().withName(account, region, name).stream()
            .anyMatch(id -> !ignoredImage.equals(Optional.of(id)));
    if (taken) {
      throw new RefusedException(RefusalReason.NAME_TAKEN, field, name, region);
    }
  }

  /** Refuses another image if the account has reached its limit of images in the region. */
  public void requireBelowImageLimit(String field, RegionId region, int maxImages) {
    if (state.images().count(account, region) >= maxImages) {
      throw new RefusedException(RefusalReason.TOO_MANY_IMAGES, field, maxImages, region);
    }
  }

  public boolean hasGroup(String id) {
    return id.equals(DEFAULT_GROUP) || state.find(ResourceGroup.key(account, id)).isPresent();
  }

  public void requireGroup(String field, Optional<String> group) {
    if (group.isPresent() && !hasGroup(group.get())) {
      throw new RefusedException(RefusalReason.NO_SUCH_GROUP, field, group.get());
    }
  }

  /** Returns a running copy of the image to this region, or to any region if none is given. */
  public Optional<TargetCopy> runningCopyOf(ImageId imageId, Optional<RegionId> target) {
    return target
        .map(region -> state.references().copiesOf(imageId, account, region))
        .orElseGet(() -> state.references().copiesOf(imageId, account))
        .findFirst();
  }

  /**
   * Checks that the account is not copying the image to this region already.
   *
   * @throws RefusedException with {@code COPY_RUNNING} if it is
   */
  public void requireNotCopied(String field, ImageId imageId, RegionId target) {
    runningCopyOf(imageId, Optional.of(target))
        .ifPresent(running -> {
          throw new RefusedException(RefusalReason.COPY_RUNNING, field, running.jobId(), target);
        });
  }

  /**
   * Refuses to delete a snapshot while the owner copies it: the owner must cancel these copies
   * first. Copies by other accounts do not prevent the deletion; they fail.
   */
  public void requireNotCopied(String field, SnapshotId snapshotId) {
    Optional<TargetCopy> runningCopy = state.references().copiesOf(snapshotId, account).findFirst();
    if (runningCopy.isPresent()) {
      throw new RefusedException(
          RefusalReason.SNAPSHOT_BEING_COPIED, field, runningCopy.get().jobId());
    }
  }

  /**
   * Returns the encryption key that the image name's replication rule sets for the region. This key
   * is used if the request chooses none.
   */
  public Optional<KeyReference> ruleKey(String field, ImageNameId nameId, RegionId region) {
    return new ImageVersions(state, nameId)
        .rule()
        .map(rule -> rule.keyIn(region))
        .filter(key -> !key.equals(KeyReference.DEFAULT))
        .map(key -> requireEncryptingKey(field, region, key.value()));
  }
}
