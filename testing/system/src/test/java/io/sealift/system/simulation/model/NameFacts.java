package io.sealift.system.simulation.model;

import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A name at one moment, in the model's own terms. It uses no index and no rule of the engine. */
record NameFacts(
    ImageNameId id,
    Optional<ReplicationRule> rule,
    List<Image> images,
    Map<Integer, Version> records) {

  static NameFacts of(ClusterState state, ImageNameId id) {
    List<Image> images = new ArrayList<>();
    Map<Integer, Version> records = new HashMap<>();
    for (Entity entity : state.byPrefix(Image.KIND).values()) {
      if (entity instanceof Image image && image.version().nameId().equals(id)) {
        images.add(image);
        state
            .find(Version.class, Version.key(image.version()))
            .ifPresent(version -> records.put(version.number(), version));
      }
    }
    return new NameFacts(
        id,
        state.find(ImageNameRecord.class, ImageNameRecord.KIND + id).flatMap(ImageNameRecord::rule),
        images,
        records);
  }

  /** Returns the numbers that have an image, the highest first. */
  List<Integer> numbers() {
    return images.stream()
        .map(image -> image.version().number())
        .distinct()
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  Stream<Image> images(int number) {
    return images.stream().filter(image -> image.version().number() == number);
  }

  Optional<Version> record(int number) {
    return Optional.ofNullable(records.get(number));
  }

  /** Applies an accepted command, if it withdraws or unpins a version of this name. */
  NameFacts afterFreeing(CommandMessage message) {
    if (!(message.command() instanceof ImageVersionCommand.ChangeVersion change)
        || !message.account().equals(id.account())
        || !change.image().startsWith(id.name() + ":")) {
      return this;
    }
    int number = Integer.parseInt(change.image().substring(id.name().length() + 1));
    Version old =
        record(number).orElseGet(() -> Version.of(new ClusterState(), id.version(number)));
    Map<Integer, Version> changed = new HashMap<>(records);
    changed.put(
        number,
        switch (change.action()) {
          case WITHDRAW -> old.withStatus(Version.Status.WITHDRAWN);
          case UNPIN -> old.withPinned(false);
          default -> old;
        });
    return new NameFacts(id, rule, images, changed);
  }

  Version.Status status(int number) {
    return record(number).map(Version::status).orElse(Version.Status.RELEASED);
  }

  boolean isHeld(int number) {
    return record(number).filter(Version::isHeld).isPresent();
  }

  boolean isPinned(int number) {
    return record(number).filter(Version::pinned).isPresent();
  }

  /** Returns the released numbers, the highest first. */
  List<Integer> released() {
    return numbers().stream()
        .filter(number ->
            status(number) == Version.Status.RELEASED && images(number).anyMatch(Image::isFinished))
        .toList();
  }

  /** Returns 0 if no version is released. */
  int latest() {
    return released().stream().findFirst().orElse(0);
  }

  boolean has(RegionId region, int number) {
    return images(number)
        .anyMatch(
            image -> image.region().equals(region) && image.status() == ImageStatus.AVAILABLE);
  }

  boolean isUsable(ClusterState state, RegionId region, int number) {
    return images(number)
        .anyMatch(
            image -> image.region().equals(region) && new ImageVersions(state, id).isUsable(image));
  }

  boolean isAnywhere(int number) {
    return images(number).anyMatch(image -> image.status() == ImageStatus.AVAILABLE);
  }

  List<RegionId> pilots() {
    return rule.map(ReplicationRule::pilotRegions).orElse(List.of());
  }

  List<RegionId> covered(List<RegionId> all) {
    return rule.map(found ->
            found.allRegions()
                ? all
                : found.targets().stream().map(ReplicationRule.Target::region).toList())
        .orElse(List.of());
  }

  List<RegionId> required(List<RegionId> all) {
    return covered(all).stream()
        .filter(region -> !rule.orElseThrow().optional().contains(region))
        .toList();
  }

  /** Rule 8 of the design. A version that is intact nowhere does not count. */
  boolean keeps(int number) {
    int keep = rule.flatMap(ReplicationRule::keep).orElse(0);
    long newer = released().stream().filter(other -> other > number && isAnywhere(other)).count();
    return keep == 0
        || number >= latest()
        || isPinned(number)
        || (released().contains(number) && newer < keep);
  }

  /** Whether the image's region has nothing newer that could take its place. */
  boolean isLastResort(Image image, NameFacts later) {
    int number = image.version().number();
    boolean isReleased = released().contains(number);
    boolean isBase =
        later.covered(List.of(image.region())).contains(image.region())
            && status(number) != Version.Status.WITHDRAWN;
    List<Integer> rivals =
        isReleased
            ? later.released()
            : later.numbers().stream()
                .filter(other -> later.status(other) != Version.Status.WITHDRAWN)
                .toList();
    return image.status() == ImageStatus.AVAILABLE
        && (isReleased || isBase)
        && rivals.stream().noneMatch(other -> other > number && later.has(image.region(), other));
  }

  @Override
  public String toString() {
    return numbers().stream()
        .map(number ->
            "%d %s%s %s"
                .formatted(
                    number,
                    status(number),
                    isPinned(number) ? " pinned" : "",
                    images(number).map(image -> image.region() + " " + image.status()).toList()))
        .collect(Collectors.joining("\n", id + " " + rule + "\n", ""));
  }
}
