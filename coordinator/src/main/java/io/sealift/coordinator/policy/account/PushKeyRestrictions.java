package io.sealift.coordinator.policy.account;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.RefusedException;
import java.util.Optional;

/**
 * Keeps an access key with the permission {@code push} away from the imports of other keys. That
 * includes their uploads, because one wrong block makes an import fail. All other keys pass.
 */
public record PushKeyRestrictions(ClusterState state, String accessKeyId) {
  /**
   * Whether the key may continue and cancel the job. A rotation passes running jobs to the new key.
   */
  public boolean controls(CopyJobId id) {
    boolean isPushKey =
        state
            .accessKeys()
            .find(accessKeyId)
            .flatMap(StoredAccessKey::scope)
            .filter(scope -> scope.allow() == KeyPermission.PUSH)
            .isPresent();
    return !isPushKey
        || state
            .job(id)
            .filter(job ->
                job.state() == JobState.RUNNING
                    && !job.accessKeyId().equals(Optional.of(accessKeyId)))
            .isEmpty();
  }

  /** Refuses, with {@code NOT_PERMITTED}, a job that the key does not control. */
  public void requireControl(CopyJobId id) {
    if (!controls(id)) {
      throw RefusedException.notPermitted(
          "authorization",
          "another access key has started job %s, and a push key can continue or cancel only its own imports"
              .formatted(id));
    }
  }

  /** Refuses, with {@code NOT_PERMITTED}, a command about a job that the key does not control. */
  public void requireCommand(Command command) {
    switch (command) {
      case Command.ControlJob control -> requireControl(control.jobId());
      case Command.CompleteImport complete -> requireControl(complete.jobId());
      default -> {}
    }
  }
}
