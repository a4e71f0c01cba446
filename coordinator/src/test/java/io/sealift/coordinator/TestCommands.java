package io.sealift.coordinator;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.TransferApi.UploadedDisk;
import java.util.List;
import java.util.Optional;

/** Commands without the optional parts that most tests do not need. */
public final class TestCommands {
  private TestCommands() {}

  /** An import that names no access key, so no key's scope limits it. */
  public static Command.SubmitImport submitImport(ImportRequest request) {
    return new Command.SubmitImport(request, Optional.empty());
  }

  /** Ends the import of a target. These segments of each of its disks were uploaded. */
  public static Command.CompleteImport complete(TargetCopy target, Integer... segments) {
    return new Command.CompleteImport(
        target.jobId(),
        target.snapshots().stream().map(id -> new UploadedDisk(id, List.of(segments))).toList());
  }

  /** An access key with all rights of its account, which does not expire. */
  public static AccountCommand addAccessKey(AccountId account, AccountCommand.NewKey key) {
    return new AccountCommand.AddAccessKey(
        account.value(), key, Optional.empty(), Optional.empty(), Optional.empty(), false);
  }
}
