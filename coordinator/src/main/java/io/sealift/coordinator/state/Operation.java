package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An asynchronous operation that a region's agents run: a key change, a verification or a rebuild.
 * Copies are represented by {@link CopyJob} instead.
 *
 * @param operationId looks like a job id; no job and operation share an id
 * @param result one line for users, set on success
 * @param failure one line for users, set on failure
 * @param trace the trace of the request that started the operation; empty if the engine has started
 *     it by itself
 */
@RecordBuilder
public record Operation(
    CopyJobId operationId,
    AccountId account,
    RegionId region,
    Kind kind,
    OperationState state,
    Optional<String> result,
    Optional<String> failure,
    Instant createdAt,
    Optional<Instant> endedAt,
    Optional<TraceParent> trace)
    implements Entity, OperationBuilder.With {
  public static final String KIND = "operation/";

  @Override
  public String key() {
    return KIND + operationId;
  }

  public static Operation started(
      CopyJobId operationId, AccountId account, RegionId region, Kind kind, Instant now) {
    return new Operation(
        operationId,
        account,
        region,
        kind,
        OperationState.RUNNING,
        Optional.empty(),
        Optional.empty(),
        now,
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Whether this operation reads a whole image, which only a verification does. That takes long, so
   * such operations are queued instead of starting at once.
   */
  public boolean readsImage() {
    return kind instanceof Verification;
  }

  /** Returns the image that a verification reads. */
  public Optional<ImageId> image() {

    return kind instanceof Verification verification
        ? Optional.of(verification.imageId())
        : Optional.empty();
  }

  public Operation succeeded(String resultMessage, Instant now) {
    return ended(OperationState.SUCCEEDED, Optional.of(resultMessage), Optional.empty(), now);
  }

  public Operation failed(String failureMessage, Instant now) {
    return ended(OperationState.FAILED, Optional.empty(), Optional.of(failureMessage), now);
  }

  public Operation cancelled(Instant now) {
    return ended(OperationState.CANCELLED, Optional.empty(), Optional.empty(), now);
  }

  private Operation ended(
      OperationState finalState,
      Optional<String> resultMessage,
      Optional<String> failureMessage,
      Instant now) {
    return with()
        .state(finalState)
        .result(resultMessage)
        .failure(failureMessage)
        .endedAt(Optional.of(now))
        .build();
  }

  /** The kind of operation, with its parameters. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  public sealed interface Kind {}

  /**
   * An operation that creates or changes an encryption key in a region's key service.
   *
   * @param enable true if a cancelled deletion enables the key, whatever its former state was
   */
  public record KeyChange(
      KeyAction action,
      KeyId keyId,
      String description,
      Optional<Integer> deletionDays,
      Optional<Long> rotationSeconds,
      @JsonFlag boolean enable)
      implements Kind {
    public KeyChange(
        KeyAction action,
        KeyId keyId,
        String description,
        Optional<Integer> deletionDays,
        Optional<Long> rotationSeconds) {
      this(action, keyId, description, deletionDays, rotationSeconds, false);
    }

    /** Returns the state that an existing key will have once its region has made this change. */
    public KeyState stateAfter(KeyDescription key) {
      return switch (action) {
        case CREATE, ENABLE -> KeyState.ENABLED;
        case DISABLE -> KeyState.DISABLED;
        case SCHEDULE_DELETION -> KeyState.PENDING_DELETION;
        case CANCEL_DELETION ->
            enable && key.state() == KeyState.PENDING_DELETION
                ? KeyState.ENABLED
                : key.stateWithoutDeletion();
        case ROTATE, SET_ROTATION, DESCRIBE -> key.state();
      };
    }
  }

  /**
   * An operation that decrypts and checks every block of an image.
   *
   * @param startedAt when the verification started; empty while it waits in the queue
   */
  public record Verification(
      ImageId imageId, List<SnapshotId> snapshots, Optional<Instant> startedAt) implements Kind {
    public Verification {
      snapshots = List.copyOf(snapshots);
    }
  }

  /**
   * An operation that corrects the journal's records of a region from the region's store and key
   * ring.
   *
   * @param newer the snapshots that were committed during the rebuild, and so may be missing from
   *     the agent's listing
   * @param automatic whether the engine started this rebuild because a previously unusable key
   *     became usable
   * @param adopt the ids of catalogue entries that the administrator accepts although no
   *     coordinator has signed them; an id is removed once its entry is found in a manifest
   * @param foundUnsigned whether the rebuild has skipped an unsigned entry because {@code adopt}
   *     did not list it
   */
  @RecordBuilder
  public record Rebuild(
      Effect effect,
      RebuildProgress tally,
      List<SnapshotId> newer,
      boolean automatic,
      List<String> adopt,
      boolean foundUnsigned)
      implements Kind, OperationRebuildBuilder.With {
    public Rebuild {
      newer = List.copyOf(newer);
      adopt = List.copyOf(adopt);
    }

    public Rebuild plusNewer(List<SnapshotId> snapshotIds) {
      return withNewer(
          Stream.concat(newer.stream(), snapshotIds.stream()).filter(tally::isNew).toList());
    }
  }

  /**
   * An operation that replaces a region's lost store with another one.
   *
   * @param lines the names of the lost images, up to a limit
   */
  public record StoreReplacement(List<String> lines) implements Kind {
    public StoreReplacement {
      lines = List.copyOf(lines);
    }
  }

  /**
   * Whether an operation applies its changes ({@code ADD}), or is a dry run that only reports them
   * ({@code TELL}).
   */
  public enum Effect {
    ADD,
    TELL
  }

  /**
   * An operation that declares keys permanently lost: either a region's whole key ring, or only the
   * keys and key versions that are missing from it.
   *
   * @param lines the lost keys and images, up to a limit
   */
  public record KeyRingReplacement(Effect effect, List<String> lines) implements Kind {
    public KeyRingReplacement {
      lines = List.copyOf(lines);
    }
  }
}
