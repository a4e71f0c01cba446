package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A stack of the ROS (Resource Orchestration Service) API: a named wrapper around one job that
 * copies an image to several regions. The job holds the progress.
 *
 * @param region the region of the source image
 * @param tags tags of the stack itself, not of its images
 * @param resourceGroup resource group of the stack itself
 * @param timeoutMinutes unfinished copies are cancelled after this time
 * @param rollback set if all copies are deleted when one of them fails
 * @param parameters the template's parameters, as the client sent them
 * @param change the last change by its owner, if there was one
 * @param template the body of its template, if the client sent one
 */
@RecordBuilder
@JsonTypeName("stack")
public record RosStack(
    String stackId,
    AccountId account,
    RegionId region,
    String name,
    CopyJobId jobId,
    Map<String, String> tags,
    Optional<String> resourceGroup,
    Optional<Integer> timeoutMinutes,
    Optional<Rollback> rollback,
    Instant createdAt,
    Map<String, String> parameters,
    Optional<Change> change,
    Optional<String> template)
    implements Entity, RosStackBuilder.With {
  public static final String KIND = "stack/";

  /** Progress of deleting the copies of a stack after one of them has failed. */
  public enum Rollback {
    /** The copies will be deleted if one of them fails. */
    ON_FAILURE,
    /** The rollback was done. It is not repeated, even if some copies could not be deleted. */
    DONE
  }

  /** The kind of the owner's last change to a {@link RosStack}. */
  public enum ChangeType {
    UPDATED,
    /**
     * The owner has deleted the stack. Its record stays visible for a while, because clients poll
     * for the deleted status.
     */
    DELETED
  }

  /**
   * The owner's last update or deletion of a {@link RosStack}.
   *
   * @param at when the change was made, in {@code EngineClock}
   */
  public record Change(ChangeType act, Instant at) {}

  public RosStack {
    tags = Map.copyOf(tags);
    parameters = Map.copyOf(parameters);
  }

  public boolean isDeleted() {
    return change.filter(last -> last.act() == ChangeType.DELETED).isPresent();
  }

  public RosStack rolledBack() {
    return withRollback(Optional.of(Rollback.DONE));
  }

  public RosStack deleted(Instant at) {
    return withChange(Optional.of(new Change(ChangeType.DELETED, at)));
  }

  public RosStack updated(Instant at) {
    return withChange(Optional.of(new Change(ChangeType.UPDATED, at)));
  }

  @Override
  public String key() {
    return KIND + stackId;
  }
}
