package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentDecryptor;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.KeyRingReader;
import io.sealift.agent.store.StoreLayout;
import io.sealift.blocks.disk.BlockCompression;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.CatalogEntry;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.MemoryVault;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a site's store and key ring from their files, unaffected by faults and by the states of
 * keys. Never blocks.
 */
final class SiteFiles {
  private final SimulatedSite site;
  private final Simulation simulation;
  private final KeyRingReader keys;

  SiteFiles(SimulatedSite site, Simulation simulation) {
    this.site = site;
    this.simulation = simulation;
    this.keys =
        new KeyRingReader(
            new KeyRingLocator(
                site.settings().keys(),
                Optional::empty,
                site.hasVault() ? Optional.of(new MemoryVault()) : Optional.empty(),
                new ManualRuntime(simulation::now, simulation::now)));
  }

  private Path directory(SnapshotId snapshot) {
    return site.storeDirectory().resolve(StoreLayout.SNAPSHOTS_DIRECTORY).resolve(snapshot.value());
  }

  Path file(SnapshotId snapshot, SegmentReceipt.File file) {
    return directory(snapshot).resolve(StoreLayout.nameOf(file.name()));
  }

  boolean isSameFile(SnapshotId one, SnapshotId other, SegmentReceipt.File file) {
    try {
      return Files.isSameFile(file(one, file), file(other, file));
    } catch (IOException e) {
      throw new AssertionError("R8: not in the store: " + file, e);
    }
  }

  List<SnapshotId> snapshots() {
    return names(site.storeDirectory().resolve(StoreLayout.SNAPSHOTS_DIRECTORY))
        .flatMap(name -> StoreLayout.parseSnapshotId(name).stream())
        .toList();
  }

  List<Path> segmentFiles(SnapshotId snapshot) {
    return names(directory(snapshot))
        .filter(StoreLayout::isSegmentFile)
        .map(directory(snapshot)::resolve)
        .toList();
  }

  private static Stream<String> names(Path directory) {
    return Stream.ofNullable(directory.toFile().list()).flatMap(Stream::of).sorted();
  }

  boolean isCommitted(SnapshotId snapshot) {
    return Files.exists(directory(snapshot).resolve(StoreLayout.MANIFEST_FILE));
  }

  byte[] manifestFile(SnapshotId snapshot) {
    return read(directory(snapshot).resolve(StoreLayout.MANIFEST_FILE));
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new AssertionError("R8: not in the store: " + file, e);
    }
  }

  Manifest manifest(SnapshotId snapshot) {
    try {
      return ManifestCodec.parse(manifestFile(snapshot)).claims();
    } catch (EnvelopeException e) {
      throw new AssertionError("R5: unreadable manifest of " + snapshot, e);
    }
  }

  /** Returns the version that a committed snapshot's manifest names. */
  Optional<VersionId> version(SnapshotId snapshot) {
    Manifest manifest = manifest(snapshot);
    try (DataKey key = keys.unwrap(manifest.wrappedKey(), EncryptionContext.of(manifest))) {
      return CatalogEntry.parse(manifest.openCatalog(key).orElseThrow())
          .image()
          .map(CatalogEntry.ImageDetails::version);
    } catch (KmsException | MessageFormatException e) {
      throw new AssertionError("R5: unreadable catalog entry of " + snapshot, e);
    }
  }

  Map<KeyId, KeyState> keyStates() {
    try {
      return keys.states();
    } catch (KmsException e) {
      throw new AssertionError(e);
    }
  }

  DataKey dataKey(PreparedSnapshot prepared) {
    try {
      return keys.unwrap(
          prepared.wrappedKey(),
          new EncryptionContext(site.region(), prepared.snapshotId(), prepared.sealId()));
    } catch (KmsException e) {
      throw new AssertionError("R25: cannot be opened in its region: " + prepared, e);
    }
  }

  /**
   * Whether the segment opens with the snapshot's data key. Requires that whatever opens fits its
   * receipt, and contains the disk's bytes.
   */
  boolean isIntact(Snapshot snapshot, SegmentReceipt receipt, UserDisk disk) {
    SnapshotGeometry geometry = snapshot.geometry();
    int segment = receipt.segment();
    byte[] bytes = readSegment(snapshot, receipt);
    try (SegmentDecryptor opened = open(snapshot, receipt, bytes)) {
      SegmentHead head = opened.head();
      assertThat(head.receipt(receipt.attempt()).withKeyMask(receipt.keyMask()))
          .as("R5: the receipt")
          .isEqualTo(receipt);
      assertThat(receipt.sealedBlocks())
          .as("R5: the blocks of %s", receipt)
          .isEqualTo(disk.marksIn(segment).size());
      for (int block : head.hashes().blocks().numbers()) {
        byte[] frame = new byte[head.storedLength(block)];
        int offset = (int) head.offset(block);
        int length =
            opened.open(block, Arrays.copyOfRange(bytes, offset, offset + frame.length), frame);
        int plainLength = geometry.blockLength(segment, block);
        byte[] plain = length < plainLength ? new byte[plainLength] : frame;
        boolean isRead =
            length == plainLength || BlockCompression.decompress(frame, length, plain, plainLength);
        assertThat(isRead && disk.has(plain, geometry.blockOffset(segment, block)))
            .as("R5: %s of %s has the user's bytes", receipt, snapshot)
            .isTrue();
      }
      return true;
    } catch (EnvelopeException e) {
      return false;
    }
  }

  /** Returns the segment's file, followed by its base file if it is an overlay. */
  private byte[] readSegment(Snapshot snapshot, SegmentReceipt receipt) {
    var bytes = new ByteArrayOutputStream();
    receipt.files().forEach(file -> bytes.writeBytes(read(file(snapshot.snapshotId(), file))));
    return bytes.toByteArray();
  }

  private SegmentDecryptor open(Snapshot snapshot, SegmentReceipt receipt, byte[] bytes)
      throws EnvelopeException {
    PreparedSnapshot prepared = snapshot.prepared().orElseThrow();
    try (DataKey key = dataKey(prepared)) {
      return new SegmentDecryptor(
          key,
          new SealContext(prepared.sealId(), snapshot.geometry()),
          receipt.segment(),
          Arrays.copyOf(bytes, SegmentDecryptor.headLength(snapshot.geometry(), receipt)),
          receipt.keyMask());
    }
  }

  /** Changes the first byte of one of the segment's frames, and returns the file that has it. */
  SegmentReceipt.File damageFrame(Snapshot snapshot, SegmentReceipt receipt) {
    try (SegmentDecryptor opened = open(snapshot, receipt, readSegment(snapshot, receipt))) {
      SegmentHead head = opened.head();
      int block = simulation.pick(Arrays.stream(head.hashes().blocks().numbers()).boxed().toList());
      return head.isInBase(block)
          ? damage(
              snapshot, receipt.baseFile().orElseThrow(), head.offset(block) - head.fileLength())
          : damage(snapshot, receipt.file(), head.offset(block));
    } catch (EnvelopeException e) {
      throw new AssertionError("R22: does not open with its data key: " + snapshot, e);
    }
  }

  /** Changes the last byte of the segment's head, and returns the file that has it. */
  SegmentReceipt.File damageHead(Snapshot snapshot, SegmentReceipt receipt) {
    return damage(
        snapshot, receipt.file(), SegmentDecryptor.headLength(snapshot.geometry(), receipt) - 1L);
  }

  private SegmentReceipt.File damage(Snapshot snapshot, SegmentReceipt.File file, long position) {
    simulation.note("a bit flips in %s of %s".formatted(file.name(), snapshot.snapshotId()));
    try {
      site.disk().rot(file(snapshot.snapshotId(), file), (int) position);
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
