package io.sealift.system.simulation;

import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.SegmentDecryptor;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.system.simulation.network.SimulatedNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An outage never turns a patch into whole blocks. If the journal has planned a compact copy with a
 * patch, the agent must not ask for a block of that segment, however often the task is repeated.
 *
 * <p>Whole blocks are right if the older version is gone or damaged, if a disk fails, or if a
 * user's key may be disabled.
 */
public final class PatchInvariant {
  private static final JsonMessageCodec<TaskMessage> TASKS =
      JsonMessageCodec.lenient(TaskMessage.class);

  private record Plan(TaskMessage.CopySegment task, long atNanos) {}

  private final SimulatedCluster cluster;
  private final Map<TaskId, Plan> byTask = new HashMap<>();
  private final Map<String, Plan> byTicket = new HashMap<>();
  private int patchRequests;

  /** Watches the cluster from now on. A violation fails the simulation. */
  public PatchInvariant(SimulatedCluster cluster) {
    this.cluster = cluster;
    cluster
        .broker()
        .observe(record -> {
          if (cluster.sites().stream()
              .anyMatch(site -> Topics.DEFAULT.copyTasks(site.region()).equals(record.topic()))) {
            published(record.value());
          }
        });
    cluster.network().observe(this::pulled);
  }

  /** How many requests for patches this check has covered. */
  public int patchRequests() {
    return patchRequests;
  }

  private void published(byte[] message) {
    try {
      if (TASKS.decode(message) instanceof TaskMessage.CopySegment task) {
        if (task.transfer() == TransferMode.COMPACT
            && task.base().isPresent()
            && task.patch().isPresent()) {
          byTask.merge(
              task.head().taskId(),
              new Plan(task, cluster.simulation().elapsedNanos()),
              (first, next) -> new Plan(task, first.atNanos()));
        }
        Optional.ofNullable(byTask.get(task.head().taskId()))
            .ifPresent(plan -> byTicket.put(task.pullTicket() + task.segment(), plan));
      }
    } catch (MessageFormatException e) {
      throw new AssertionError(e);
    }
  }

  private void pulled(SimulatedNetwork.Pull pull) {
    Plan plan = byTicket.get(pull.ticket() + pull.path().segment());
    if (plan == null || pull.path().kind() == BlockPortUrlPath.Kind.CHECKS) {
      return;
    }
    TaskMessage.CopySegment task = plan.task();
    if (pull.path().kind() != BlockPortUrlPath.Kind.SEGMENTS) {
      patchRequests++;
    } else if (isSound(task.base().orElseThrow(), plan)
        && isSound(pull.path().snapshot(), plan)
        && pull.range().end() > headLength(task)) {
      cluster
          .simulation()
          .fail(
              new AssertionError(
                  "%s fetches whole blocks instead of the patch of %s"
                      .formatted(pull.client(), task.head())));
    }
  }

  /** The head of an overlay is longer than that of a file with all blocks. */
  private int headLength(TaskMessage.CopySegment task) {
    SourceSnapshot source = task.snapshot().source().orElseThrow();
    Path directory = new SimulatedImages(cluster).directory(source.region(), source.snapshotId());
    try {
      Manifest manifest =
          ManifestCodec.parse(Files.readAllBytes(directory.resolve(StoreLayout.MANIFEST_FILE)))
              .claims();
      return SegmentDecryptor.headLength(
          manifest.geometry(), manifest.segment(task.segment()).orElseThrow());
    } catch (IOException | EnvelopeException e) {
      throw new AssertionError(e);
    }
  }

  private boolean isSound(SnapshotId id, Plan plan) {
    return cluster
        .office()
        .state()
        .snapshot(id)
        .filter(snapshot ->
            snapshot.damage().isEmpty() && snapshot.keyReference().equals(KeyReference.DEFAULT))
        .filter(snapshot -> !cluster.site(snapshot.region()).disk().hasFailedSince(plan.atNanos()))
        .filter(snapshot ->
            Files.exists(
                new SimulatedImages(cluster)
                    .directory(snapshot.region(), id)
                    .resolve(StoreLayout.MANIFEST_FILE)))
        .isPresent();
  }
}
