package io.sealift.coordinator.command;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.TransferApi.UploadedDisk;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.runtime.json.JsonFlag;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A change that a user requests. The engine validates the user's input, and a refusal names the
 * invalid field.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public sealed interface Command
    permits Command.SubmitCopy,
        Command.SubmitImport,
        Command.CompleteImport,
        Command.ControlJob,
        Command.CancelOperation,
        Command.SetQuota,
        Command.LimitJob,
        Command.CreateKey,
        Command.ChangeKey,
        Command.DescribeKey,
        Command.SetKeyRotation,
        Command.VerifyImage,
        Command.RebuildRegion,
        Command.AcceptStore,
        Command.ConfirmRestore,
        Command.AcceptKeyRing,
        CatalogCommand,
        AccountCommand,
        SnapshotRepairCommand,
        RegionCommand,
        JoinTokenCommand,
        RosStackCommand,
        ImageVersionCommand {
  /**
   * Returns whether the command adds images or snapshots. Such commands are refused when the
   * cluster is low on space.
   */
  default boolean addsData() {
    return this instanceof SubmitCopy
        || this instanceof SubmitImport
        || this instanceof CatalogCommand.CreateSnapshot
        || this instanceof RosStackCommand.CreateStack;
  }

  /**
   * Copies an image or a snapshot. Outcome: the job's id.
   *
   * @param options behaviour specific to the API that received the request, such as the ECS API
   */
  record SubmitCopy(CopyRequest request, Set<CopyOption> options) implements Command {
    public SubmitCopy {
      options = Set.copyOf(options);
    }

    public SubmitCopy(CopyRequest request) {
      this(request, Set.of());
    }
  }

  /**
   * Creates an image from uploaded disks, unless it exists. Outcome: an {@code ImportAnswer}, and
   * the job's id if there is one.
   *
   * @param noRoom the refusal to return if the import would add data; present only while the
   *     cluster is low on space
   */
  record SubmitImport(ImportRequest request, Optional<String> accessKeyId, Optional<Refusal> noRoom)
      implements Command {
    public SubmitImport(ImportRequest request, Optional<String> accessKeyId) {
      this(request, accessKeyId, Optional.empty());
    }
  }

  /** Reports that every block of an import was uploaded. Outcome: the job's id. */
  record CompleteImport(CopyJobId jobId, List<UploadedDisk> disks) implements Command {
    public CompleteImport {
      disks = List.copyOf(disks);
    }
  }

  /** Cancels, pauses, resumes or retries a job or one of its targets. Outcome: the job's id. */
  record ControlJob(CopyJobId jobId, Optional<RegionId> region, Action action) implements Command {}

  /** Cancels one of the account's operations. Outcome: the operation's id. */
  record CancelOperation(CopyJobId operationId) implements Command {}

  /**
   * Sets a quota, or removes it if {@code bytes} is empty. Only for administrators. Outcome: the
   * account's id.
   */
  record SetQuota(AccountId account, RegionId region, Optional<Long> bytes) implements Command {}

  /**
   * Changes the limits of a job. Missing values remain unchanged, and a rate of 0 removes the rate
   * limit. Outcome: the job's id.
   */
  record LimitJob(CopyJobId jobId, Optional<Long> maxBytesPerSecond, Optional<Integer> priority)
      implements Command {}

  /** Creates a customer key. Outcome: the operation's id. */
  record CreateKey(
      String region,
      Optional<String> description,
      Optional<Long> rotationSeconds,
      Optional<String> name)
      implements Command {}

  /**
   * Changes the state of a customer key, or creates a new version. Outcome: the operation's id.
   *
   * @param enable true if a cancelled deletion enables the key, whatever its former state was
   */
  record ChangeKey(
      String keyId, KeyAction action, Optional<Integer> deletionDays, @JsonFlag boolean enable)
      implements Command {
    /** Creates a command after which a cancelled deletion restores the key's former state. */
    public ChangeKey(String keyId, KeyAction action, Optional<Integer> deletionDays) {
      this(keyId, action, deletionDays, false);
    }
  }

  /** Changes the description of a customer key. Outcome: the operation's id. */
  record DescribeKey(String keyId, String description) implements Command {}

  /**
   * Sets how often a customer key gets a new version; empty means never. Outcome: the operation's
   * id.
   */
  record SetKeyRotation(String keyId, Optional<Long> seconds) implements Command {}

  /** Verifies an image by decrypting every block. Outcome: the operation's id. */
  record VerifyImage(ImageId imageId) implements Command {}

  /**
   * Rebuilds the catalogue from a region's store and key ring. Only for administrators. Outcome:
   * the operation's id.
   *
   * @param effect {@code TELL} for a dry run
   * @param adopt the ids of unsigned catalogue entries in the store to accept anyway, or {@code
   *     all}
   */
  record RebuildRegion(String region, Effect effect, List<String> adopt) implements Command {
    public RebuildRegion {
      adopt = List.copyOf(adopt);
    }
  }

  /**
   * Accepts the store that a region's agents have found in place of the lost one. Only for
   * administrators. Outcome: the operation's id.
   */
  record AcceptStore(String region) implements Command {}

  /**
   * Confirms a restore, and decides the suspended rights that it names. Only for administrators.
   * Outcome: the time of the restore.
   *
   * @param except the names of the suspended rights to withdraw
   * @param onlyRegions true to enable only the named regions, and leave the restore unconfirmed
   * @param enable the names of the suspended rights that work again
   */
  record ConfirmRestore(
      List<String> except, @JsonFlag boolean onlyRegions, Optional<List<String>> enable)
      implements Command {
    public ConfirmRestore {
      except = List.copyOf(except);
    }

    /** Creates a confirmation that enables no doubtful right. */
    public ConfirmRestore(List<String> except) {
      this(except, false, Optional.empty());
    }
  }

  /**
   * Confirms the permanent loss of a region's key ring or, if the ring is only outdated, of its
   * missing keys. Only for administrators. Outcome: the operation's id.
   *
   * @param effect {@code TELL} for a dry run
   */
  record AcceptKeyRing(String region, Effect effect) implements Command {}

  /** The actions of {@link ControlJob}. */
  enum Action {
    CANCEL,
    PAUSE,
    RESUME,
    RETRY
  }
}
