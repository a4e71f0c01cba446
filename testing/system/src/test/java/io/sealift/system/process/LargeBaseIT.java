package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SealedManifestField;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.local.LocalKms;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.AttemptId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.security.cipher.BlockHash;
import io.sealift.system.cluster.RegionKeys;
import io.sealift.system.harness.Role;
import io.sealift.system.harness.SeparateRoles;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The memory of both agents' processes while a copy uses a large older version. */
class LargeBaseIT {
  /** In addition to those of the launcher. */
  private static final String JAVA_OPTIONS = System.getProperty("sealift.java", "");

  private static final List<Role> AGENTS = List.of(Role.agent("a"), Role.agent("b"));

  @TempDir Path work;
  private final Deque<SealiftProcess> processes = new ArrayDeque<>();

  @Test
  void aPatchUsesPagesOfTheWholeDiskWithLessThan400MiBInEachAgent() throws Exception {
    copyWithAnOlderVersionOf(4L << 30);
  }

  @Test
  @Tag("measurement")
  void theSameMemoryIsEnoughFor100GiB() throws Exception {
    copyWithAnOlderVersionOf(100L << 30);
  }

  private void copyWithAnOlderVersionOf(long baseBytes) throws Exception {
    SeparateRoles cluster = new SeparateRoles(work, work, AGENTS);
    try {
      cluster.start(Role.KAFKA);
      cluster.start(Role.COORDINATOR);
      List<SealiftProcess> agents = launchAgents();
      Terminal terminal = cluster.terminal();
      Path older = DiskImages.write(work.resolve("older.raw"), 3, 1);
      terminal.here("image", "import", "--region=a", "--name=web", older.toString());
      terminal.here("image", "copy", "web", "--to=b", "--wait");
      // Running agents would remember the small manifests.
      agents.forEach(SealiftProcess::close);
      Path newer = work.resolve("newer.raw");
      try (OutputStream disk = Files.newOutputStream(newer)) {
        enlargeOlderVersion("a", baseBytes, disk::write);
      }
      try (DataInputStream disk = new DataInputStream(Files.newInputStream(newer))) {
        enlargeOlderVersion("b", baseBytes, disk::readFully);
      }
      agents = launchAgents();
      terminal.here("image", "import", "--region=a", "--name=web", newer.toString());

      JsonNode job =
          terminal.here("image", "copy", "web", "--to=b", "--transfer=compact", "--wait");

      long sent = terminal.bytesTransferred(job).asLong();
      long source = agents.get(0).peakMebibytes();
      long site = agents.get(1).peakMebibytes();
      System.out.printf(
          "source: at most %d MiB; site: at most %d MiB; sent %d of %d bytes%n",
          source, site, sent, Files.size(newer));
      assertThat(sent).isBetween(1L, Files.size(newer) / 50);
      assertThat(source).as("MiB of the source, which makes the index").isLessThan(400);
      assertThat(site).as("MiB of the site").isLessThan(400);
    } finally {
      processes.forEach(SealiftProcess::close);
      cluster.close();
    }
  }

  private List<SealiftProcess> launchAgents() {
    return AGENTS.stream().map(agent -> started(launchedAgent(agent.name()))).toList();
  }

  private SealiftProcess launchedAgent(String name) {
    return SealiftProcess.startShell(
        work,
        Map.of(
            "SEALIFT_AGENT_SLOTS",
            "2",
            "SEALIFT_JAVA_OPTS",
            JAVA_OPTIONS,
            "java",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "library",
            SealiftProcess.library().toString(),
            "launcher",
            Path.of("../../app/src/main/launcher/launch.sh").toAbsolutePath().toString()),
        "bash -c '. \"$launcher\"; launch region-agent --config %s.properties'".formatted(name));
  }

  private SealiftProcess started(SealiftProcess process) {
    processes.push(process);
    process.awaitLine("ready ");
    return process;
  }

  /**
   * The block of each segment that both older versions and the newer disk have. The first region
   * chooses them.
   */
  @FunctionalInterface
  private interface CommonBlocks {
    void exchange(byte[] plain) throws IOException;
  }

  /** Replaces the only snapshot of a region. */
  private void enlargeOlderVersion(String region, long baseBytes, CommonBlocks common)
      throws Exception {
    Path home = work.resolve("regions").resolve(region);
    Path directory;
    try (Stream<Path> snapshots = Files.list(home.resolve("store/snapshots"))) {
      directory = snapshots.findFirst().orElseThrow();
    }
    Path file = directory.resolve("manifest.json");
    Manifest small = ManifestCodec.parse(Files.readAllBytes(file)).claims();
    SealContext large = new SealContext(small.sealId(), SnapshotGeometry.ofSize(baseBytes));
    LocalKms kms = RegionKeys.open(home.resolve("keyring"), small.region());
    try (DataKey key = kms.unwrap(small.wrappedKey(), EncryptionContext.of(small))) {
      List<SegmentReceipt> receipts = new ArrayList<>();
      List<DiskHashes.Segment> hashes = new ArrayList<>();
      for (int segment = 0; segment < large.geometry().segmentCount(); segment++) {
        hashes.add(DiskHashes.Segment.of(anyHashes(large, segment)));
        // Each segment needs its file, or the agent would report the version as damaged.
        receipts.add(writeSegment(directory, key, large, segment, common));
      }
      Manifest manifest =
          new Manifest(
              small.region(),
              small.snapshotId(),
              large,
              small.wrappedKey(),
              receipts,
              SealedManifestField.of(
                  new DiskHashes(large.geometry(), hashes), key, small.snapshotId(), new byte[32]),
              small.catalog());
      Files.write(file, ManifestCodec.encode(manifest, key));
    }
  }

  /** A patch does not check the older version against its hashes. */
  private static BlockHashes anyHashes(SealContext context, int segment) {
    BitSet all = new BitSet();
    all.set(0, context.geometry().blocksIn(segment));
    return new BlockHashes(
        new BlockSet(context.geometry(), segment, all), new byte[all.length() * BlockHash.LENGTH]);
  }

  /**
   * Writes a full segment that needs little space. Its plain bytes are the cipher's key stream. So
   * all pages differ, and the ciphertext is a hole of zeros. Only the common blocks of the second
   * region are real.
   */
  private static SegmentReceipt writeSegment(
      Path directory, DataKey key, SealContext context, int segment, CommonBlocks common)
      throws IOException {
    byte[] salt = ByteBuffer.allocate(32).putInt(segment).array();
    byte[] plain = new byte[context.geometry().blockSizeBytes()];
    byte[] zeros = new byte[plain.length];
    byte[] sealed = new byte[plain.length];
    Path path = directory.resolve("%08d-a-large.seg".formatted(segment));
    try (SegmentEncryptor stream =
            new SegmentEncryptor(
                key, context, anyHashes(context, segment), salt, Optional.empty());
        SegmentEncryptor encryptor =
            new SegmentEncryptor(
                key, context, anyHashes(context, segment), salt, Optional.empty());
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      for (int block = 0; block < context.geometry().blocksIn(segment); block++) {
        stream.seal(block, zeros, plain.length, plain);
        if (block == 0) {
          common.exchange(plain);
        }
        encryptor.seal(block, plain, plain.length, sealed);
        if (!Arrays.equals(sealed, zeros)) {
          file.seek(
              SegmentEncryptor.headLength(context.geometry(), segment)
                  + (long) block * plain.length);
          file.write(sealed);
        }
      }
      SegmentEncryptor.HeadAndPadding ends = encryptor.finish(new AttemptId("a-large"));
      file.seek(0);
      file.write(ends.head());
      file.setLength(ends.receipt().storedBytes());
      return ends.receipt();
    }
  }
}
