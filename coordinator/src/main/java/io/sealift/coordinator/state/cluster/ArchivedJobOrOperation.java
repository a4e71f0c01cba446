package io.sealift.coordinator.state.cluster;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.digest.ImageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An archived job with its targets, or an archived operation. These records move from the journal
 * to the archive topic long after the work has ended.
 *
 * @param entities the former journal records, starting with the job or operation
 * @param images the images of the job, as they were when it was archived
 * @param digest the digest of the job's image. Its snapshots are not archived, because they hold
 *     keys
 */
public record ArchivedJobOrOperation(
    List<Entity> entities, List<Image> images, Optional<ImageDigest> digest) {
  public ArchivedJobOrOperation {
    entities = List.copyOf(entities);
    images = List.copyOf(images);
  }

  public static ArchivedJobOrOperation of(ClusterState state, CopyJob job) {
    List<Entity> entities = new ArrayList<>(List.of(job));
    List<Image> images = new ArrayList<>();
    job.sourceImage().flatMap(state::image).ifPresent(images::add);
    for (TargetCopy target : state.targets(job)) {
      entities.add(target);
      entities.add(TargetHistory.of(state, target.id()));
      target.image(state).ifPresent(images::add);
    }
    return new ArchivedJobOrOperation(entities, images, job.digest(state));
  }

  public static ArchivedJobOrOperation of(Operation operation) {
    return new ArchivedJobOrOperation(List.of(operation), List.of(), Optional.empty());
  }

  public String key() {
    if (entities.get(0) instanceof CopyJob job) {
      return key(CopyJob.KIND, job.account(), job.jobId());
    }
    Operation operation = (Operation) entities.get(0);
    return key(Operation.KIND, operation.account(), operation.operationId());
  }

  /**
   * Returns the key of a record in the archive topic.
   *
   * @param kind the prefix of the key: {@code CopyJob.KIND} or {@code Operation.KIND}
   */
  public static String key(String kind, AccountId account, CopyJobId id) {
    return kind + account + "/" + id;
  }

  /**
   * Returns a cluster state that contains only these archived records, so that the code which
   * displays current jobs can also display archived ones.
   */
  public ClusterState asState() {
    ClusterState state = new ClusterState();
    images.forEach(image -> state.apply(image.key(), image));
    entities.forEach(entity -> state.apply(entity.key(), entity));
    return state;
  }
}
