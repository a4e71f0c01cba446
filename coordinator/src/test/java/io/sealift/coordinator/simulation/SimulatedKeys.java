package io.sealift.coordinator.simulation;

import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.DataKeyId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.WrappedKey;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A region's key service. A wrapped data key opens only in the region that wrapped it. */
final class SimulatedKeys {
  private final RegionId region;
  private final TreeMap<String, KeyDescription> keys = new TreeMap<>();
  private final Set<TaskId> changes = new HashSet<>();
  private final Map<KeyId, CopyJobId> lastChange = new HashMap<>();
  boolean down;

  SimulatedKeys(RegionId region) {
    this.region = region;
    String part = region.value().replace("-", "");
    add(KeyReference.DEFAULT.value(), new KeyId("key-storage" + part), Optional.empty());
    add(KeyReference.SERVICE.value(), new KeyId("key-service" + part), Optional.empty());
  }

  private void add(String reference, KeyId id, Optional<AccountId> owner) {
    keys.put(
        reference,
        new KeyDescription(
            id,
            region,
            owner,
            KeyState.ENABLED,
            1,
            "",
            Instant.EPOCH,
            Optional.empty(),
            Optional.empty(),
            0));
  }

  private KeyDescription usable(String reference) throws SimulatedFailure {
    if (down) {
      throw new SimulatedFailure(FailureCode.KEY_SERVICE_UNAVAILABLE);
    }
    KeyDescription key = keys.get(reference);
    if (key == null) {
      throw new SimulatedFailure(FailureCode.KEY_NOT_FOUND);
    }
    if (key.state() != KeyState.ENABLED) {
      throw new SimulatedFailure(FailureCode.KEY_DISABLED);
    }
    return key;
  }

  WrappedKey wrap(KeyReference reference, DataKeyId dataKey) throws SimulatedFailure {
    return new WrappedKey(usable(reference.value()).keyId(), 1, region + ":" + dataKey);
  }

  DataKeyId unwrap(WrappedKey wrapped) throws SimulatedFailure {
    usable(
        keys.entrySet().stream()
            .filter(entry -> entry.getValue().keyId().equals(wrapped.keyId()))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(wrapped.keyId().value()));
    return dataKey(wrapped);
  }

  /** What the wrapped key holds, whatever state its key is in. */
  DataKeyId dataKey(WrappedKey wrapped) throws SimulatedFailure {
    String[] parts = wrapped.blob().split(":", 2);
    if (!parts[0].equals(region.value())) {
      throw new SimulatedFailure(FailureCode.KEY_NOT_FOUND);
    }
    return new DataKeyId(parts[1]);
  }

  KeyDescription change(TaskMessage.ChangeKey task) throws SimulatedFailure {
    if (down) {
      throw new SimulatedFailure(FailureCode.KEY_SERVICE_UNAVAILABLE);
    }
    String reference = task.keyId().value();
    if (task.action() == TaskMessage.KeyAction.CREATE) {
      if (!keys.containsKey(reference)) {
        add(reference, task.keyId(), Optional.of(task.account()));
      }
    } else {
      KeyDescription old = usableOrNot(reference);
      if (!changes.add(task.head().taskId())) {
        return old; // A task that is delivered again changes nothing more.
      }
      lastChange.put(old.keyId(), task.head().jobId());
      KeyState state =
          task.action() == TaskMessage.KeyAction.DISABLE ? KeyState.DISABLED : KeyState.ENABLED;
      keys.put(
          reference,
          new KeyDescription(
              old.keyId(),
              region,
              old.owner(),
              state,
              1,
              "",
              Instant.EPOCH,
              Optional.empty(),
              Optional.empty(),
              0));
    }
    return usableOrNot(reference);
  }

  KeyState state(KeyId id) {
    KeyDescription key = keys.get(id.value());
    return key == null ? KeyState.PENDING_DELETION : key.state();
  }

  private KeyDescription usableOrNot(String reference) throws SimulatedFailure {
    return Optional.ofNullable(keys.get(reference))
        .orElseThrow(() -> new SimulatedFailure(FailureCode.KEY_NOT_FOUND));
  }

  KeyReference referenceTo(KeyId id) {
    return keys.entrySet().stream()
        .filter(entry -> entry.getValue().keyId().equals(id))
        .map(entry -> new KeyReference(entry.getKey()))
        .findFirst()
        .orElseThrow();
  }

  List<KeyDescription> all() {
    return List.copyOf(keys.values());
  }

  /**
   * The keys that were disabled although their operation failed. A real agent finds them by their
   * revisions, and reports them as newer.
   */
  List<KeyDescription> disabledUnnoticed(ClusterState journal) {
    return keys.values().stream()
        .filter(key -> key.state() == KeyState.DISABLED)
        .filter(
            key ->
                Optional.ofNullable(lastChange.get(key.keyId()))
                    .flatMap(journal::operation)
                    .flatMap(Operation::failure)
                    .isPresent())
        .flatMap(
            key ->
                journal
                    .key(key.keyId())
                    .map(RegionKey::description)
                    .filter(known -> known.state() == KeyState.ENABLED)
                    .map(known -> known.reconciledWith(key))
                    .stream())
        .toList();
  }
}
