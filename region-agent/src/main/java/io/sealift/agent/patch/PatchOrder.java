package io.sealift.agent.patch;

import io.sealift.agent.envelope.PatchHead;
import io.sealift.agent.envelope.PatchKey;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.OlderSnapshots;
import io.sealift.agent.snapshot.OpenedSnapshot;
import io.sealift.agent.snapshot.StoredDisk;
import io.sealift.agent.store.SpareFiles;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.Blocks;
import io.sealift.blocks.patch.OlderPages;
import io.sealift.blocks.patch.OlderVersion;
import io.sealift.blocks.patch.Survey;
import io.sealift.blocks.patch.Unit;
import io.sealift.blocks.patch.UnitMaker;
import io.sealift.blocks.patch.UnitPool;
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
 * The two versions of a patch, as its maker reads them. Safe for use by many threads.
 *
 * @param snapshots record the uses of keys for the job that has asked first
 * @param older the older version's name in the patch's files
 * @param secret of the older version, for the patch's keys
 * @param held this region's copy of the older version
 * @param surveyed without such a copy, a site's complete fingerprint exchange, with its page table. Its owner closes it
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record PatchOrder(
    CommittedSnapshots snapshots,
    SnapshotId newer,
    String older,
    byte[] secret,
    Optional<SnapshotId> held,
    Optional<Survey> surveyed) {
  /** Opens the older version's bytes, if this region has them. */
  OlderVersion openOlder(SnapshotGeometry geometry) throws FailureException {
    return new OlderSnapshots(snapshots).open(held, geometry);
  }

  /** Makes the file for one segment that holds data. */
  void make(int segment, OlderPages pages, SpareFiles spare, UnitPool pool, StopSignal stop)
      throws FailureException {
    OpenedSnapshot opened = snapshots.openAgain(newer);
    try (StoredDisk disk = snapshots.disk(opened);
        OlderVersion bytes = openOlder(disk.geometry())) {
      BlockHashes hashes = disk.hashes(segment);
      BitSet unchanged =
          surveyed.isPresent()
              ? surveyed.get().unchangedIn(segment)
              : bytes.candidates(hashes).toBitSet();
      Blocks changed = hashes.blocks().without(unchanged);
      int headLength = PatchHead.length(disk.geometry(), segment);
      PatchKey.Source keys =
          new PatchKey.Source(opened.dataKey(), opened.manifest().context(), secret);
      List<PatchHead.Place> units = new ArrayList<>();
      try (PatchWriter file =
          new PatchWriter(
              spare,
              spare.patch(newer, segment, older),
              keys,
              segment,
              headLength + changed.bytes())) {
        new UnitMaker(disk, Optional.of(pages), bytes, stop)
            .make(
                changed,
                pool.to(stop),
                unit -> append(file, new PatchHead(hashes, units).fileLength(), unit, units));
        // A deleted version still opens while its manifest is cached, but none of its blocks does.
        if (held.isPresent() && !(bytes.isPresent() && snapshots.exists(held.get()))) {
          throw new FailureException(
              FailureCode.UNSUPPORTED, "the older version can no longer be read");
        }
        file.complete(new PatchHead(hashes, units));
      } catch (IOException e) {
        throw notStored(e);
      }
    }
  }

  private static void append(PatchWriter file, long offset, Unit unit, List<PatchHead.Place> units)
      throws FailureException {
    PatchHead.Place place = PatchHead.Place.at(offset, unit.blocks(), unit.bytes().length);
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
