package io.sealift.coordinator.decision.consequence;

import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.retention.KeyDependents;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.KeyReference;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.Consequence.Kind;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Predicts what a change of a key's state does. The state cannot show it yet, because only the
 * key's region can make the change.
 */
record KeyConsequences(ClusterState state, KeyDescription key, Instant now) {
  List<Consequence> of(Operation.KeyChange change) {
    List<Consequence> list = new ArrayList<>();
    boolean isEnabled = change.stateAfter(key) == KeyState.ENABLED;
    if (isEnabled != (key.state() == KeyState.ENABLED)) {
      list.add(isEnabled ? usable() : unusable());
    }
    change.deletionDays().ifPresent(_ -> list.add(deleted(change)));
    return list;
  }

  private KeyDependents dependents() {
    return new KeyDependents(state, key.keyId());
  }

  private String name() {
    return "key %s in %s".formatted(KeyDisplayNames.nameOf(state, key.keyId()), key.region());
  }

  private Consequence usable() {
    List<String> data = data(dependents().images(), dependents().snapshotsWithoutImage());
    return Consequence.of(
        Kind.KEY_USABLE,
        key.keyId(),
        name() + " works again" + (data.isEmpty() ? "" : ", and opens " + ShortList.of(data)));
  }

  private Consequence unusable() {
    List<String> rules =
        state.names().withRules().stream()
            .filter(name ->
                ImageNameRecord.of(state, name)
                    .rule()
                    .orElseThrow()
                    .keyIn(key.region())
                    .equals(KeyReference.of(key.keyId())))
            .map(ImageNameId::name)
            .toList();
    List<String> data = data(dependents().images(), dependents().snapshotsWithoutImage());
    return Consequence.of(
        Kind.KEY_UNUSABLE,
        key.keyId(),
        "%s stops working%s%s; %s"
            .formatted(
                name(),
                data.isEmpty() ? "" : ", so nobody can read " + ShortList.of(data) + " there",
                rules.isEmpty()
                    ? ""
                    : "; the rules of %s cannot copy to that region".formatted(ShortList.of(rules)),
                vmDisks("do not start")));
  }

  private Consequence deleted(Operation.KeyChange change) {
    Instant at =
        key.deletionAt().orElse(now.plus(Duration.ofDays(change.deletionDays().orElseThrow())));
    List<String> lost = data(dependents().onlyCopies(), dependents().onlySnapshots());
    return Consequence.of(
        Kind.KEY_GOES,
        key.keyId(),
        "%s is deleted on %s%s; %s"
            .formatted(
                name(),
                LocalDate.ofInstant(at, ZoneOffset.UTC),
                lost.isEmpty() ? "" : ", which destroys the only copy of " + ShortList.of(lost),
                vmDisks("never open again")));
  }

  private static List<String> data(List<Image> images, List<Snapshot> snapshots) {
    return Stream.concat(
            images.stream().map(image -> image.version().toString()),
            snapshots.stream().map(disk -> "snapshot " + disk.snapshotId()).sorted())
        .toList();
  }

  private String vmDisks(String effect) {
    List<String> known = dependents().vmDisks().stream().map(Hold::location).toList();
    return known.isEmpty()
        ? "any VM disks under this key %s: Sealift knows of none, but there may be some"
            .formatted(effect)
        : "VM disks under this key %s: Sealift knows of %s, and there may be others"
            .formatted(effect, ShortList.of(known));
  }
}
