package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentDecryptor;
import io.sealift.agent.envelope.SegmentEncryptor;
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
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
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
  private final KeyRingReader keys;

  SiteFiles(SimulatedSite site, Simulation simulation) {
    this.site = site;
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

  Path file(SnapshotId snapshot, SegmentReceipt receipt) {
    return directory(snapshot).resolve(StoreLayout.nameOf(receipt.file().name()));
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
   * Requires that the file opens with the snapshot's data key, fits its receipt, and contains the
   * disk's bytes.
   */
  void requireContent(Snapshot snapshot, SegmentReceipt receipt, UserDisk disk) {
    PreparedSnapshot prepared = snapshot.prepared().orElseThrow();
    SnapshotGeometry geometry = snapshot.geometry();
    int segment = receipt.segment();
    byte[] file = read(file(snapshot.snapshotId(), receipt));
    int headLength = SegmentEncryptor.headLength(geometry, segment);
    byte[] wanted = new byte[geometry.blockLength(segment, 0)];
    disk.read(geometry.segmentOffset(segment), wanted, 0, wanted.length);
    try (DataKey key = dataKey(prepared);
        var opened =
            new SegmentDecryptor(
                key,
                new SealContext(prepared.sealId(), geometry),
                segment,
                Arrays.copyOf(file, headLength),
                Optional.empty())) {
      assertThat(opened.head().receipt(receipt.attempt())).as("R5: the receipt").isEqualTo(receipt);
      assertThat(receipt.sealedBlocks()).as("R5: the blocks of %s", receipt).isOne();
      byte[] frame = new byte[opened.head().storedLength(0)];
      int length = opened.open(0, Arrays.copyOfRange(file, headLength, file.length), frame);
      byte[] plain = length < wanted.length ? new byte[wanted.length] : frame;
      boolean isRead =
          length == wanted.length
              || BlockCompression.decompress(frame, length, plain, plain.length);
      assertThat(isRead && Arrays.equals(plain, wanted))
          .as("R5: %s of %s has the user's bytes", receipt, snapshot)
          .isTrue();
    } catch (EnvelopeException e) {
      throw new AssertionError("R22: does not open with its data key: " + snapshot, e);
    }
  }

  /** Changes the first byte of a segment's data. */
  void damage(Snapshot snapshot, SegmentReceipt receipt) {
    Path file = file(snapshot.snapshotId(), receipt);
    byte[] bytes = read(file);
    bytes[SegmentEncryptor.headLength(snapshot.geometry(), receipt.segment())]++;
    try {
      FileTime time = Files.getLastModifiedTime(file);
      Files.setLastModifiedTime(Files.write(file, bytes), time);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
