package io.sealift.agent.grant;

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
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gets the manifests of source snapshots from any live agent of their region, and keeps them for
 * the next segments. Safe for use by many threads.
 */
public final class SourceManifests {
  private final SourceAgents agents;
  private final SourceClient client;
  private final ManifestCache known = new ManifestCache();
  private final ConcurrentMap<SnapshotId, CountDownLatch> requested = new ConcurrentHashMap<>();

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
    SnapshotId snapshot = source.snapshotId();
    Optional<Manifest> manifest = known.verified(snapshot);
    if (manifest.isPresent()) {
      return manifest.get();
    }
    CountDownLatch own = new CountDownLatch(1);
    @Nullable CountDownLatch other = requested.putIfAbsent(snapshot, own);
    if (other != null) {
      await(other, stop);
      manifest = known.verified(snapshot);
      if (manifest.isPresent()) {
        return manifest.get();
      }
      // The other attempt failed, maybe only because its job was paused.
    }
    try {
      Manifest requestedNow = request(source, digest, ticket, trace, stop);
      known.keepVerified(requestedNow);
      return requestedNow;
    } finally {
      requested.remove(snapshot, own);
      own.countDown();
    }
  }

  private static void await(CountDownLatch other, StopSignal stop) throws FailureException {
    try {
      do {
        stop.check();
      } while (!other.await(StopSignal.CHECK_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FailureException(FailureCode.AGENT_STOPPING, "cannot go on: the agent stops", e);
    }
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
