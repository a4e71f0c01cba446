package io.sealift.agent.patch;

import io.sealift.agent.envelope.PatchCipher;
import io.sealift.agent.envelope.PatchTable;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.StoredDisk;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.TransferCache;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.DeltaBaseIndex;
import io.sealift.blocks.patch.FingerprintExchange;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.PatchEncoder;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The newer and the older version from which the source region computes a patch. Safe for use by
 * many threads.
 *
 * @param snapshots opens the snapshots, and audits key use under the job that first requested the
 *     patch
 * @param baseName the older version's name in the patch's files
 * @param secret the older version's secret, from which the patch's keys are derived
 * @param localBase this region's copy of the older version
 * @param exchange a site's completed fingerprint exchange, used if {@code localBase} is empty. This
 *     record does not close it
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called.
record PatchInputs(
    CommittedSnapshots snapshots,
    SnapshotId snapshotId,
    String baseName,
    byte[] secret,
    Optional<SnapshotId> localBase,
    Optional<FingerprintExchange> exchange) {
  /** Opens the older version's bytes, if this region has them. */
  DeltaBase openBase(SnapshotGeometry geometry) throws FailureException {
    return new DeltaBaseProvider(snapshots).open(localBase, geometry);
  }

  /**
   * Computes and stores the patch file for one segment that holds data. Returns the fingerprints of
   * its changed blocks by their numbers, or none if this region lacks the older version.
   */
  Map<Integer, byte[]> computeSegment(
      int segment,
      DeltaBaseIndex baseIndex,
      TransferCache cache,
      PatchBufferPool pool,
      StopSignal stop)
      throws FailureException {
    Map<Integer, byte[]> fingerprints = new HashMap<>();
    UnlockedSnapshot snapshot = snapshots.openCached(snapshotId);
    try (StoredDisk disk = snapshots.disk(snapshot);
        DeltaBase base = openBase(disk.geometry())) {
      BlockHashes hashes = disk.hashes(segment);
      BitSet unchanged =
          exchange.isPresent()
              ? exchange.get().unchangedIn(segment)
              : base.candidates(hashes).toBitSet();
      BlockSet changed = hashes.blocks().without(unchanged);
      int headLength = PatchTable.length(disk.geometry(), segment);
      PatchCipher.KeyMaterial keys =
          new PatchCipher.KeyMaterial(snapshot.dataKey(), snapshot.manifest().context(), secret);
      List<PatchTable.WindowLocation> windows = new ArrayList<>();
      try (PatchWriter writer =
          new PatchWriter(
              cache,
              cache.patchPath(snapshotId, segment, baseName),
              keys,
              segment,
              headLength + changed.bytes())) {
        new PatchEncoder(
                disk, Optional.of(baseIndex), base, stop, localBase.map(any -> fingerprints))
            .encode(
                changed,
                pool.lenderFor(stop),
                window ->
                    append(writer, new PatchTable(hashes, windows).fileLength(), window, windows));
        // Discard the patch if the older version was deleted meanwhile. Opening that version does
        // not detect the deletion while its manifest is cached.
        if (localBase.isPresent() && !(base.isPresent() && snapshots.exists(localBase.get()))) {
          throw new FailureException(
              FailureCode.UNSUPPORTED, "the older version can no longer be read");
        }
        writer.complete(new PatchTable(hashes, windows));
        return fingerprints;
      } catch (IOException e) {
        throw storageFailure(e);
      }
    }
  }

  private static void append(
      PatchWriter writer, long offset, PatchWindow window, List<PatchTable.WindowLocation> windows)
      throws FailureException {
    PatchTable.WindowLocation location =
        PatchTable.WindowLocation.at(offset, window.blocks(), window.bytes().length);
    windows.add(location);
    try {
      writer.write(location, window);
    } catch (IOException e) {
      throw storageFailure(e);
    }
  }

  static FailureException storageFailure(IOException cause) {
    return new FailureException(
        FailureCode.UNSUPPORTED, "cannot store a patch: " + StoreException.reason(cause), cause);
  }
}
