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
import java.util.List;
import java.util.Optional;

/**
 * The newer and the older version from which the source region computes a patch. Safe for use by
 * many threads.
 *
 * @param snapshots opens the snapshots, and audits key use under the job that first requested the
 *     patch
 * @param older the older version's name in the patch's files
 * @param secret the older version's secret, from which the patch's keys are derived
 * @param held this region's copy of the older version
 * @param surveyed a site's completed fingerprint exchange, used if {@code held} is empty. This
 *     record does not close it
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called.
record PatchInputs(
    CommittedSnapshots snapshots,
    SnapshotId newer,
    String older,
    byte[] secret,
    Optional<SnapshotId> held,
    Optional<FingerprintExchange> surveyed) {
  /** Opens the older version's bytes, if this region has them. */
  DeltaBase openOlder(SnapshotGeometry geometry) throws FailureException {
    return new DeltaBaseProvider(snapshots).open(held, geometry);
  }

  /** Computes and stores the patch file for one segment that holds data. */
  void make(
      int segment, DeltaBaseIndex pages, TransferCache spare, PatchBufferPool pool, StopSignal stop)
      throws FailureException {
    UnlockedSnapshot opened = snapshots.openCached(newer);
    try (StoredDisk disk = snapshots.disk(opened);
        DeltaBase bytes = openOlder(disk.geometry())) {
      BlockHashes hashes = disk.hashes(segment);
      BitSet unchanged =
          surveyed.isPresent()
              ? surveyed.get().unchangedIn(segment)
              : bytes.candidates(hashes).toBitSet();
      BlockSet changed = hashes.blocks().without(unchanged);
      int headLength = PatchTable.length(disk.geometry(), segment);
      PatchCipher.KeyMaterial keys =
          new PatchCipher.KeyMaterial(opened.dataKey(), opened.manifest().context(), secret);
      List<PatchTable.WindowLocation> units = new ArrayList<>();
      try (PatchWriter file =
          new PatchWriter(
              spare,
              spare.patch(newer, segment, older),
              keys,
              segment,
              headLength + changed.bytes())) {
        new PatchEncoder(disk, Optional.of(pages), bytes, stop)
            .make(
                changed,
                pool.lenderFor(stop),
                unit -> append(file, new PatchTable(hashes, units).fileLength(), unit, units));
        // Discard the patch if the older version was deleted meanwhile. Opening that version does
        // not detect the deletion while its manifest is cached.
        if (held.isPresent() && !(bytes.isPresent() && snapshots.exists(held.get()))) {
          throw new FailureException(
              FailureCode.UNSUPPORTED, "the older version can no longer be read");
        }
        file.complete(new PatchTable(hashes, units));
      } catch (IOException e) {
        throw notStored(e);
      }
    }
  }

  private static void append(
      PatchWriter file, long offset, PatchWindow unit, List<PatchTable.WindowLocation> units)
      throws FailureException {
    PatchTable.WindowLocation place =
        PatchTable.WindowLocation.at(offset, unit.blocks(), unit.bytes().length);
    units.add(place);
    try {
      file.write(place, unit);
    } catch (IOException e) {
      throw notStored(e);
    }
  }

  static FailureException notStored(IOException cause) {
    return new FailureException(
        FailureCode.UNSUPPORTED, "cannot store a patch: " + StoreException.reason(cause), cause);
  }
}
