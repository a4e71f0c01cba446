package io.sealift.agent;

import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealedManifestField;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rewrites a committed snapshot, as somebody can who has its data key and may write to its store.
 */
record ForgedSnapshot(TestRegion region, SnapshotId id) {
  /** Replaces the blocks of the first segment, under a table with these hashes. */
  void replaceFirstSegment(TestDisk blocks, BlockHashes claimed) throws Exception {
    try (UnlockedSnapshot snapshot = open();
        SegmentEncryptor encryptor =
            new SegmentEncryptor(
                snapshot.dataKey(),
                snapshot.manifest().context(),
                claimed,
                Salts.generate(),
                Optional.empty())) {
      ByteArrayOutputStream frames = new ByteArrayOutputStream();
      for (int block : claimed.blocks().numbers()) {
        byte[] plain = blocks.block(0, block);
        byte[] sealed = new byte[plain.length];
        encryptor.seal(block, plain, plain.length, sealed);
        frames.writeBytes(sealed);
      }
      List<SegmentReceipt> receipts = new ArrayList<>(snapshot.manifest().segments());
      SegmentEncryptor.HeadAndPadding ends = encryptor.finish(receipts.get(0).attempt());
      Path file = FakeCoordinator.file(region, id, 0, ends.receipt().attempt());
      Files.write(file, ends.head());
      Files.write(file, frames.toByteArray(), StandardOpenOption.APPEND);
      receipts.set(0, ends.receipt());
      writeManifest(snapshot, receipts, snapshot.manifest().hashes());
    }
  }

  /** Puts the list of another disk into the manifest. */
  void replaceList(DiskHashes hashes) throws Exception {
    try (UnlockedSnapshot snapshot = open()) {
      List<SegmentReceipt> receipts =
          snapshot.manifest().segments().stream()
              .filter(receipt -> !hashes.dataBlocks(receipt.segment()).isEmpty())
              .toList();
      writeManifest(
          snapshot,
          receipts,
          SealedManifestField.of(hashes, snapshot.dataKey(), id, Salts.generate()));
    }
  }

  UnlockedSnapshot open() throws FailureException {
    return new CommittedSnapshots(
            SystemRuntime.INSTANCE,
            region.region,
            region.services.store(),
            region.kms,
            (snapshot, segment) -> {})
        .open(id);
  }

  private void writeManifest(
      UnlockedSnapshot snapshot, List<SegmentReceipt> receipts, SealedManifestField hashes)
      throws IOException {
    Manifest old = snapshot.manifest();
    byte[] file =
        ManifestCodec.encode(
            new Manifest(
                old.region(), id, old.context(), old.wrappedKey(), receipts, hashes, old.catalog()),
            snapshot.dataKey());
    Files.write(FakeCoordinator.manifest(region, id), file);
  }
}
