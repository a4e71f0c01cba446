package io.sealift.system.simulation.request;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.KeyState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What hosts get and who has access, at one moment. It reads only the journal's records, and uses
 * no index and no query of the engine.
 *
 * @param usable the images that can be read
 * @param rights the rights that work
 */
record Observation(
    Map<String, Entity> records,
    Map<VersionId, List<Image>> images,
    Set<ImageId> usable,
    Set<Right> rights) {

  /** An access key, a share, a region or an encryption key, with the account that it serves. */
  record Right(Class<? extends Entity> type, String subject, String holder) {}

  static Observation of(ClusterState state) {
    var seen = new Observation(state.entities(), new TreeMap<>(), new HashSet<>(), new HashSet<>());
    seen.records.values().forEach(seen::add);
    return seen;
  }

  private void add(Entity entity) {
    switch (entity) {
      case Image image -> {
        images.computeIfAbsent(image.version(), _ -> new ArrayList<>()).add(image);
        if (image.status() == ImageStatus.AVAILABLE && isReachable(image) && opens(image)) {
          usable.add(image.imageId());
        }
      }
      case Account account ->
          account.accessKeys().stream()
              .filter(key -> key.enabled() && !key.expired())
              .forEach(key ->
                  rights.add(new Right(Account.class, key.id(), account.accountId().value())));
      case Share share ->
          rights.add(new Right(Share.class, share.subject().toString(), share.account().value()));
      case Region region
          when !region.isRemoved()
              && !records.containsKey(SuspendedRight.SuspendedRegion.PREFIX + region.region()) ->
          rights.add(new Right(Region.class, region.region().value(), region.principal()));
      case RegionKey key when key.description().state() == KeyState.ENABLED ->
          rights.add(new Right(RegionKey.class, key.description().keyId().value(), ""));
      default -> {}
    }
  }

  boolean isReachable(Image image) {
    return !(records.get(RegionStore.KIND + image.region()) instanceof RegionStore store
            && store.missing().isPresent())
        && !(records.get(KeyRingRecord.KIND + image.region()) instanceof KeyRingRecord ring
            && ring.problem().isPresent());
  }

  boolean opens(Image image) {
    return !(records.get(RegionKey.KIND + image.keyReference()) instanceof RegionKey key)
        || key.description().state() == KeyState.ENABLED;
  }

  <E extends Entity> Stream<E> all(Class<E> type) {
    return records.values().stream().filter(type::isInstance).map(type::cast);
  }

  List<RegionId> regions() {
    return all(Region.class).filter(region -> !region.isRemoved()).map(Region::region).toList();
  }

  Optional<ReplicationRule> rule(ImageNameId name) {
    return records.get(ImageNameRecord.KIND + name) instanceof ImageNameRecord record
        ? record.rule()
        : Optional.empty();
  }

  Version version(VersionId id) {
    return records.get(Version.key(id)) instanceof Version version
        ? version
        : Version.withoutRecord(id);
  }

  Stream<VersionId> versions(ImageNameId name) {
    return images.keySet().stream().filter(id -> id.nameId().equals(name));
  }

  Stream<Image> copies(VersionId id) {
    return images.getOrDefault(id, List.of()).stream();
  }

  Stream<Image> usableCopies(VersionId id) {
    return copies(id).filter(image -> usable.contains(image.imageId()));
  }

  /** Returns the copies whose files exist, even if they cannot be read at the moment. */
  Stream<Image> storedCopies(VersionId id) {
    return copies(id).filter(image -> image.isFinished() && image.status() != ImageStatus.LOST);
  }

  boolean isReleased(VersionId id) {
    return version(id).has(Status.RELEASED) && copies(id).anyMatch(Image::isFinished);
  }

  /** Returns 0 if no version is released. */
  int latest(ImageNameId name) {
    return versions(name).filter(this::isReleased).mapToInt(VersionId::number).max().orElse(0);
  }

  /** Returns the version that the bare name means in the region, or 0. */
  int offer(ImageNameId name, RegionId region) {
    boolean isPilot = rule(name).filter(rule -> rule.pilotRegions().contains(region)).isPresent();
    return versions(name)
        .filter(id -> isReleased(id) || (isPilot && version(id).has(Status.READY)))
        .filter(
            id -> copies(id).anyMatch(copy -> copy.region().equals(region) && copy.isFinished()))
        .mapToInt(VersionId::number)
        .max()
        .orElse(0);
  }

  /** Returns the offered copy, unless the region offers no version or has lost it. */
  Optional<Image> offeredCopy(ImageNameId name, RegionId region) {
    int number = offer(name, region);
    return versions(name)
        .filter(id -> id.number() == number)
        .flatMap(this::storedCopies)
        .filter(copy -> copy.region().equals(region))
        .findFirst();
  }

  /** Returns all that decides the name's offers, so that an unchanged name needs no check. */
  List<Object> facts(ImageNameId name) {
    return List.of(
        rule(name),
        versions(name)
            .map(id -> List.of(version(id), images.getOrDefault(id, List.of())))
            .toList());
  }

  String describe(ImageNameId name) {
    return versions(name)
        .map(id ->
            "%s %s%s %s"
                .formatted(
                    id,
                    version(id).status(),
                    version(id).isHeld() ? " held" : "",
                    copies(id)
                        .map(copy ->
                            "%s %s %s%s"
                                .formatted(
                                    copy.imageId(),
                                    copy.region(),
                                    copy.status(),
                                    usable.contains(copy.imageId()) ? "" : " unusable"))
                        .toList()))
        .collect(Collectors.joining("\n  ", name + " " + rule(name) + "\n  ", ""));
  }
}
