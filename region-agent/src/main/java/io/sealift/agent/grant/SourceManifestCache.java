package io.sealift.agent.grant;

import com.github.benmanes.caffeine.cache.AsyncCache;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.snapshot.ManifestCache;
import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.TraceParent;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.runtime.schedule.InterruptibleWaits;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gets the manifests of source snapshots from any live agent of their region, and keeps them for
 * the next segments. Safe for use by many threads.
 */
public final class SourceManifestCache {
  private final SourceAgentSelector agents;
  private final SourceControlPortClient client;

  // Holds futures, so that an attempt waiting for another thread's fetch can still be stopped.
  // The key is the hash of the manifest's file, because a restore can reuse a snapshot's id.
  private final AsyncCache<String, VerifiedManifest> cache;

  /** A source snapshot's verified manifest, and its decrypted segment hashes. */
  public record VerifiedManifest(Manifest manifest, DiskHashes hashes) {}

  public SourceManifestCache(SourceAgentSelector agents, SourceControlPortClient client) {
    this.agents = agents;
    this.client = client;
    this.cache =
        ManifestCache.boundedBuilder(agents.runtime(), VerifiedManifest::manifest).buildAsync();
  }

  /**
   * Returns the manifest of a copy's source.
   *
   * @param sourceDigest SHA-256 of the manifest's file
   * @param dataKey the data key of the source snapshot
   * @param ticket the ticket for the snapshot's segments
   * @throws FailureException with {@code DIGEST_MISMATCH} if the manifest describes other bytes
   *     than the task, or {@code SOURCE_CORRUPT} if it was altered; otherwise as {@link
   *     SourceControlPortClient#fetchManifest} does
   */
  public VerifiedManifest get(
      SnapshotPlan copy,
      String sourceDigest,
      DataKey dataKey,
      String ticket,
      TraceParent trace,
      StopSignal stop)
      throws FailureException {
    SourceSnapshot source = copy.source().orElseThrow();
    CompletableFuture<VerifiedManifest> future = new CompletableFuture<>();
    @Nullable CompletableFuture<VerifiedManifest> existingFuture =
        cache.asMap().putIfAbsent(sourceDigest, future);
    @Nullable VerifiedManifest verified =
        existingFuture == null ? null : await(existingFuture, stop);
    try {
      if (verified == null) {
        // No other attempt has fetched it, or that one failed, perhaps as its job was paused.
        verified = open(source, fetchManifest(source, sourceDigest, ticket, trace, stop), dataKey);
      }
      verified.hashes().require(copy.digest());
      return verified;
    } finally {
      // After a failed request, the value is null, which removes the future from the cache.
      future.complete(verified);
    }
  }

  private @Nullable VerifiedManifest await(
      CompletableFuture<VerifiedManifest> existingFuture, StopSignal stop) throws FailureException {
    InterruptibleWaits.awaitEnd(agents.runtime(), existingFuture, stop);
    return existingFuture.join();
  }

  private byte[] fetchManifest(
      SourceSnapshot source, String digest, String ticket, TraceParent trace, StopSignal stop)
      throws FailureException {
    SnapshotId snapshot = source.snapshotId();
    byte[] file =
        agents
            .callAny(
                source.region(),
                stop,
                agent -> client.fetchManifest(agent, snapshot, ticket, trace, stop))
            .getBytes(StandardCharsets.UTF_8);
    if (!Hashes.sha256Hex(file).equals(digest)) {
      throw new FailureException(
          FailureCode.SOURCE_CORRUPT,
          "the manifest of snapshot %s in region %s was altered"
              .formatted(snapshot, source.region()));
    }
    return file;
  }

  private static VerifiedManifest open(SourceSnapshot source, byte[] file, DataKey dataKey)
      throws FailureException {
    try {
      Manifest manifest = ManifestCodec.parse(file).claims();
      return new VerifiedManifest(manifest, manifest.openHashes(dataKey));
    } catch (EnvelopeException e) {
      throw new FailureException(
          e.code(),
          "manifest of snapshot %s: %s".formatted(source.snapshotId(), e.getMessage()),
          e);
    }
  }
}
