package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.CopySourceOverride;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.AccountId;
import io.sealift.model.ComparableId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.OperationState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the entities that depend on an image, a snapshot, a key, an account, a region or a
 * name. With it, a decision about one of them visits only the entities that it affects.
 */
public final class ReverseReferenceIndex {
  private record Source(ComparableId<?> id) {}

  private record SourceOfAccount(AccountId account, ComparableId<?> id) {}

  private record AwaitedHub(RegionId hub) {}

  private record Group(AccountId account, String id) {}

  private record CopyOfAccount(AccountId account, ImageId image, RegionId target) {}

  private record StackName(AccountId account, String region, String name) {}

  private record StacksOfAccount(AccountId account) {}

  private record RegionOwnedKeys(RegionId region) {}

  private record KeysOfRegion(RegionId region) {}

  private record AliasesOfKey(KeyId key) {}

  private record PassphrasesOfKey(AccountId account, KeyId key) {}

  private final EntityLookup state;

  /**
   * Maps each referenced object, such as an account or a copy's source, to the journal keys of the
   * entities that refer to it.
   */
  private final Map<Object, Set<String>> referrers = new HashMap<>();

  /**
   * Maps snapshots to their resource groups. A value stays empty until the {@link Snapshot} record
   * is loaded, because that record supplies the group's account.
   */
  private final Map<SnapshotId, Optional<Group>> snapshotGroups = new HashMap<>();

  ReverseReferenceIndex(EntityLookup state) {
    this.state = state;
  }

  void onChange(String key, @Nullable Entity before, @Nullable Entity after) {
    forEachReference(before, reference -> SetMultimaps.remove(referrers, reference, key));
    forEachReference(after, reference -> add(reference, key));
    updateSources(before);
    updateSources(after);
    @Nullable Entity entity = after == null ? before : after;
    if (entity instanceof SnapshotAttributes attributes) {
      updateGroup(attributes.snapshotId());
    } else if (entity instanceof Snapshot snapshot
        && snapshotGroups.containsKey(snapshot.snapshotId())) {
      updateGroup(snapshot.snapshotId());
    }
  }

  private void updateGroup(SnapshotId id) {
    SnapshotAttributes attributes = SnapshotAttributes.of(state, id);
    snapshotGroups
        .getOrDefault(id, Optional.empty())
        .ifPresent(oldGroup -> SetMultimaps.remove(referrers, oldGroup, attributes.key()));
    snapshotGroups.remove(id);
    if (attributes.resourceGroup().isPresent()) {
      Optional<Group> group =
          state
              .snapshot(id)
              .map(snapshot -> new Group(snapshot.account(), attributes.resourceGroup().get()));
      group.ifPresent(newGroup -> add(newGroup, attributes.key()));
      snapshotGroups.put(id, group);
    }
  }

  private void add(Object reference, String key) {
    referrers.computeIfAbsent(reference, _ -> new TreeSet<>()).add(key);
  }

  private void forEachReference(@Nullable Entity entity, Consumer<Object> consumer) {
    switch (entity) {
      case CopyJob job when job.state() == JobState.RUNNING -> {
        Stream.<ComparableId<?>>concat(job.sourceImage().stream(), job.sourceSnapshots().stream())
            .forEach(id ->
                List.of(new Source(id), new SourceOfAccount(job.account(), id)).forEach(consumer));
        job.sourceRegion().map(Source::new).ifPresent(consumer);
        for (RegionId region : job.targets()) {
          job.sourceImage()
              .map(image -> new CopyOfAccount(job.account(), image, region))
              .ifPresent(consumer);
        }
      }
      case TargetCopy target when !target.state().isTerminal() -> {
        List.of(target.account(), target.keyReference(), target.region()).forEach(consumer);
        target.hop().ifPresent(override -> forEachHopReference(target, override, consumer));
      }
      case Snapshot snapshot when isCopied(snapshot.snapshotId()) ->
          consumer.accept(snapshot.keyReference());
      case Operation operation when operation.state() == OperationState.RUNNING ->
          consumer.accept(operation.account());
      case Repair repair -> consumer.accept(repair.jobId());
      case null, default -> forEachMembership(entity, consumer);
    }
  }

  private static void forEachHopReference(
      TargetCopy target, CopySourceOverride override, Consumer<Object> consumer) {
    consumer.accept(new Source(override.via()));
    target.awaitedHub().map(AwaitedHub::new).ifPresent(consumer);
    override
        .copy()
        .ifPresent(copy -> {
          copy.keys().stream().filter(key -> !key.equals(target.keyReference())).forEach(consumer);
          Stream.<ComparableId<?>>concat(copy.disks().stream(), copy.images().stream())
              .distinct()
              .forEach(id ->
                  List.of(new Source(id), new SourceOfAccount(target.account(), id))
                      .forEach(consumer));
        });
  }

  private static void forEachMembership(@Nullable Entity entity, Consumer<Object> consumer) {
    switch (entity) {
      case Image image ->
          image
              .attributes()
              .resourceGroup()
              .map(id -> new Group(image.account(), id))
              .ifPresent(consumer);
      case RosStack stack -> {
        consumer.accept(new StacksOfAccount(stack.account()));
        if (!stack.isDeleted()) {
          stack.resourceGroup().map(id -> new Group(stack.account(), id)).ifPresent(consumer);
          consumer.accept(new StackName(stack.account(), stack.region().value(), stack.name()));
        }
      }
      case RegionKey key -> {
        consumer.accept(new KeysOfRegion(key.description().region()));
        if (key.isRegionOwned()) {
          consumer.accept(new RegionOwnedKeys(key.description().region()));
        }
      }
      case KeyAlias alias -> consumer.accept(new AliasesOfKey(alias.keyId()));
      case Hold hold ->
          hold.passphraseKey()
              .map(key -> new PassphrasesOfKey(hold.account(), key))
              .ifPresent(consumer);
      case null, default -> {}
    }
  }

  /**
   * Updates the index of source snapshots by encryption key when a job starts or ends. A snapshot
   * is indexed only while a running job copies it.
   */
  private void updateSources(@Nullable Entity entity) {
    if (entity instanceof CopyJob job && job.state() == JobState.RUNNING) {
      job.sourceSnapshots().forEach(id -> state.snapshot(id).ifPresent(this::updateSource));
    }
  }

  private void updateSource(Snapshot source) {
    if (isCopied(source.snapshotId())) {
      add(source.keyReference(), source.key());
    } else {
      SetMultimaps.remove(referrers, source.keyReference(), source.key());
    }
  }

  private boolean isCopied(SnapshotId id) {
    return referring(CopyJob.class, new Source(id)).findAny().isPresent();
  }

  private <E extends Entity> Stream<E> referring(Class<E> type, Object reference) {
    return referrers.getOrDefault(reference, Set.of()).stream()
        .flatMap(key -> state.find(type, key).stream());
  }

  private Stream<TargetCopy> openTargets(Object source) {
    return Stream.concat(
            referring(CopyJob.class, source).flatMap(job -> state.targets(job).stream()),
            referring(TargetCopy.class, source))
        .filter(target -> !target.state().isTerminal());
  }

  /**
   * Returns the unfinished targets that read from this source, ordered by job. The source is the id
   * of an image, a snapshot or a region.
   */
  public Stream<TargetCopy> copiesOf(ComparableId<?> source) {
    return openTargets(new Source(source));
  }

  /** Returns the account's open targets that copy an image or a snapshot, ordered by job. */
  public Stream<TargetCopy> copiesOf(ComparableId<?> source, AccountId account) {
    return openTargets(new SourceOfAccount(account, source));
  }

  /** Returns the account's open targets that copy an image to a region, ordered by job. */
  public Stream<TargetCopy> copiesOf(ImageId source, AccountId account, RegionId target) {
    return openTargets(new CopyOfAccount(account, source, target))
        .filter(copy -> copy.region().equals(target));
  }

  /** Returns the targets that wait until this hub has their image. */
  public Stream<TargetCopy> waitingFor(RegionId hub) {
    return referring(TargetCopy.class, new AwaitedHub(hub));
  }

  public Stream<TargetCopy> targetsOf(AccountId account) {
    return referring(TargetCopy.class, account);
  }

  /** Returns the open targets in a region, ordered by job. */
  public Stream<TargetCopy> targetsIn(RegionId region) {
    return referring(TargetCopy.class, region);
  }

  /** Returns the unfinished targets that use this encryption key for their copy or their source. */
  public Stream<TargetCopy> targetsOf(KeyReference key) {
    return Stream.concat(
            referring(TargetCopy.class, key),
            referring(Snapshot.class, key).flatMap(source -> copiesOf(source.snapshotId())))
        .distinct();
  }

  public Stream<Operation> operationsOf(AccountId account) {
    return referring(Operation.class, account);
  }

  /** Whether a running job reads from the region or writes to it. */
  public boolean isBusy(RegionId region) {
    return referrers.containsKey(region) || referrers.containsKey(new Source(region));
  }

  /**
   * Returns the {@link Repair} record for a repair job. Empty unless the job is the most recent one
   * for its snapshot.
   */
  public Optional<Repair> repairBy(CopyJobId job) {
    return referring(Repair.class, job).findFirst();
  }

  /** Whether an image, a snapshot or a stack of the account is in this resource group. */
  public boolean hasMembers(AccountId account, String group) {
    return referrers.containsKey(new Group(account, group));
  }

  /** Whether the account has an undeleted {@link RosStack} with this name in the region. */
  public boolean hasStack(AccountId account, String region, String name) {
    return referrers.containsKey(new StackName(account, region, name));
  }

  /**
   * Counts the account's {@link RosStack} records, including recently deleted ones that are still
   * listed.
   */
  public int stackCount(AccountId account) {
    return referrers.getOrDefault(new StacksOfAccount(account), Set.of()).size();
  }

  public int regionOwnedKeyCount(RegionId region) {
    return referrers.getOrDefault(new RegionOwnedKeys(region), Set.of()).size();
  }

  /** Returns all keys of a region, ordered by id. */
  public List<RegionKey> keysIn(RegionId region) {
    return referring(RegionKey.class, new KeysOfRegion(region)).toList();
  }

  /** Returns the account's holds whose linked disks have a passphrase that this key wraps. */
  public Stream<Hold> holdsWrappedBy(AccountId account, KeyId key) {
    return referring(Hold.class, new PassphrasesOfKey(account, key));
  }

  public List<KeyAlias> aliasesOf(KeyId key) {
    return referring(KeyAlias.class, new AliasesOfKey(key)).toList();
  }

  /**
   * Returns the damaged or lost snapshot that the given snapshot will replace. Empty unless a
   * repair job is creating the given snapshot.
   */
  public Optional<Snapshot> replacedBy(Snapshot unfinished) {
    return repairBy(unfinished.jobId()).flatMap(repair -> state.snapshot(repair.snapshotId()));
  }
}
