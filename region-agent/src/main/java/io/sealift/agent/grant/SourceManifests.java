package io.sealift.agent.grant;

import com.github.benmanes.caffeine.cache.AsyncCache;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.snapshot.ManifestCache;
import io.sealift.agent.transfer.SourceAgents;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.copy.TraceParent;
import io.sealift.protocol.SourceSnapshot;
import io.sealift.signature.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gets the manifests of source snapshots from any live agent of their region, and keeps them for
 * the next segments. Safe for use by many threads.
 */
public final class SourceManifests {
  private final SourceAgents agents;
  private final SourceClient client;

  // Holds futures, so that an attempt can be stopped while it waits for another one's request.
  private final AsyncCache<SnapshotId, Manifest> known =
      ManifestCache.<Manifest>limited(manifest -> manifest).buildAsync();

  public SourceManifests(SourceAgents agents, SourceClient client) {
    this.agents = agents;
    this.client = client;
  }

  /**
   * Returns the manifest of a source snapshot.
   *
   * @param digest SHA-256 of the manifest file, from the journal. It authenticates the manifest
   * @param ticket the ticket for the snapshot's segments
   */
  public Manifest get(
      SourceSnapshot source, String digest, String ticket, TraceParent trace, StopSignal stop)
      throws FailureException {
    CompletableFuture<Manifest> own = new CompletableFuture<>();
    @Nullable CompletableFuture<Manifest> other =
        known.asMap().putIfAbsent(source.snapshotId(), own);
    @Nullable Manifest manifest = other == null ? null : await(other, stop);
    try {
      if (manifest == null) {
        // Also after another attempt failed, maybe only because its job was paused.
        manifest = request(source, digest, ticket, trace, stop);
      }
      return manifest;
    } finally {
      // After a failure, this removes the entry.
      own.complete(manifest);
    }
  }

  private static @Nullable Manifest await(CompletableFuture<Manifest> other, StopSignal stop)
      throws FailureException {
    while (!other.isDone()) {
      stop.check();
      other.copy().completeOnTimeout(null, StopSignal.CHECK_MILLIS, TimeUnit.MILLISECONDS).join();
    }
    return other.join();
  }

  private Manifest request(
      SourceSnapshot source, String digest, String ticket, TraceParent trace, StopSignal stop)
      throws FailureException {
    SnapshotId snapshot = source.snapshotId();
    byte[] file =
        agents
            .first(
                source.region(),
                stop,
                agent -> client.manifest(agent, snapshot, ticket, trace, stop))
            .getBytes(StandardCharsets.UTF_8);
    if (!Hashes.sha256Hex(file).equals(digest)) {
      throw new FailureException(
          FailureCode.SOURCE_CORRUPT,
          "the manifest of snapshot %s in region %s was altered"
              .formatted(snapshot, source.region()));
    }
    try {
      return ManifestCodec.parse(file).claims();
    } catch (EnvelopeException e) {
      throw new FailureException(
          FailureCode.SOURCE_CORRUPT,
          "manifest of snapshot %s: %s".formatted(snapshot, e.getMessage()),
          e);
    }
  }
}
