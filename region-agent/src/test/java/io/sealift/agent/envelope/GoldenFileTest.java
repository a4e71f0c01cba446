package io.sealift.agent.envelope;

import static io.sealift.agent.envelope.SealedSegments.CONTEXT;
import static io.sealift.agent.envelope.SealedSegments.blocks;
import static io.sealift.agent.envelope.SealedSegments.plain;
import static io.sealift.agent.envelope.SealedSegments.salt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.TestDisk;
import io.sealift.agent.envelope.SealedSegments.SealedFile;
import io.sealift.model.AttemptId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.KeyMask;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.security.cipher.AeadEngine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pins the formats 2 and 3 of segment files. The golden files are never edited: a change of the
 * format adds new ones beside them.
 *
 * <p>They were made with data key 00 01 … 1f, salt 20 21 … 3f, seal id {@code c-golden}, a disk of
 * 8292 bytes in blocks of 4096 and segments of 12288; its first block holds only the byte 61 and is
 * compressed, the second one is zero, and the third one holds the bytes 00 01 … 63.
 *
 * <p>The overlay has the salt 80 81 … 9f. It takes the first block from the file of format 3, and
 * its third block holds 01 02 … 64. The linked manifest uses both files under the seal id {@code
 * c-linked}.
 */
class GoldenFileTest {
  private static final SealContext GOLDEN =
      new SealContext(new SealId("c-golden"), new SnapshotGeometry(2 * 4096 + 100, 4096, 3 * 4096));

  /** Not compressed by the test, because releases of zstd give different frames. */
  private static final byte[] FRAME = HexFormat.of().parseHex("28b52ffd60000f03800061");

  private static final SealContext LINKED =
      new SealContext(new SealId("c-linked"), GOLDEN.geometry());
  private static final SnapshotId SNAPSHOT = new SnapshotId("s-golden");

  private final TestDisk disk = diskEndingWith(counting(0, 100));
  private final TestDisk newerDisk = diskEndingWith(counting(1, 100));
  private final DataKey key = DataKey.takeOwnershipOf(counting(0, 32));

  @ParameterizedTest
  @EnumSource(AeadEngine.class)
  void theGoldenSegmentIsWrittenByteForByte(AeadEngine engine) throws IOException {
    try (SegmentEncryptor encryptor =
        new SegmentEncryptor(
            key, GOLDEN, disk.hashes(0), counting(32, 32), Optional.empty(), engine)) {
      SealedFile file =
          SealedSegments.seal(encryptor, new TreeMap<>(Map.of(0, FRAME, 2, disk.block(0, 2))));

      assertThat(file.bytes()).isEqualTo(golden("segment.v3.hex"));
    }
  }

  @ParameterizedTest
  @EnumSource(AeadEngine.class)
  void theGoldenOverlayIsWrittenByteForByte(AeadEngine engine)
      throws IOException, EnvelopeException {
    try (SegmentDecryptor base = open(GOLDEN, golden("segment.v3.hex"), Optional.empty());
        BaseFrames frames =
            base.framesOf(
                base.head().hashes().blocks().and(blocks(0)),
                base.head().receipt(new AttemptId("a-base")).file());
        SegmentEncryptor encryptor =
            new SegmentEncryptor(
                key, GOLDEN, newerDisk.hashes(0), counting(128, 32), Optional.of(frames), engine)) {
      SealedFile file =
          SealedSegments.seal(encryptor, new TreeMap<>(Map.of(2, newerDisk.block(0, 2))));

      assertThat(file.bytes()).isEqualTo(golden("overlay.v3.hex"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"segment.v2.hex", "segment.v3.hex"})
  void theGoldenSegmentOpens(String name) throws IOException, EnvelopeException {
    byte[] file = golden(name);

    byte[] opened = new byte[100];
    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(key, GOLDEN, 0, Arrays.copyOf(file, 300), Optional.empty())) {
      decryptor.open(2, SealedSegments.frame(decryptor.head(), 2, file), opened);
    }

    assertThat(opened).isEqualTo(counting(0, 100));
  }

  @Test
  void theGoldenOverlayOpensWithTheMaskOfTheLinkedManifest() throws IOException, EnvelopeException {
    SegmentReceipt receipt =
        ManifestCodec.parse(read("golden/manifest.v2-linked.json"))
            .verify(key)
            .segments()
            .getFirst();
    byte[] files = SealedSegments.joined(golden("overlay.v3.hex"), golden("segment.v3.hex"));

    byte[] own = new byte[100];
    byte[] inBase = new byte[FRAME.length];
    try (SegmentDecryptor decryptor = open(LINKED, files, receipt.keyMask())) {
      assertThat(decryptor.head().matches(receipt)).isTrue();
      decryptor.open(0, SealedSegments.frame(decryptor.head(), 0, files), inBase);
      decryptor.open(2, SealedSegments.frame(decryptor.head(), 2, files), own);
    }

    assertThat(inBase).isEqualTo(FRAME);
    assertThat(own).isEqualTo(counting(1, 100));
  }

  @Test
  void aFileOfFormat2GivesNoKeyToANewerVersion() throws IOException, EnvelopeException {
    try (SegmentDecryptor old = open(GOLDEN, golden("segment.v2.hex"), Optional.empty())) {
      SegmentReceipt.File file = old.head().receipt(new AttemptId("a-base")).file();

      assertThat(old.canBeShared()).isFalse();
      assertThatIllegalStateException().isThrownBy(() -> old.maskFor(key, LINKED));
      assertThatIllegalStateException()
          .isThrownBy(() -> old.framesOf(old.head().hashes().blocks(), file));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"segment.v2.hex", "segment.v3.hex"})
  void theGoldenSegmentIsDecodedByThePageAlone(String name)
      throws IOException, GeneralSecurityException {
    SortedMap<Integer, byte[]> decoded =
        decoder(counting(0, 32), GOLDEN).decodeSegment(0, golden(name));

    assertThat(decoded).containsOnlyKeys(0, 2);
    assertThat(decoded.get(0)).isEqualTo(disk.block(0, 0));
    assertThat(decoded.get(2)).isEqualTo(counting(0, 100));
  }

  @Test
  void theGoldenManifestOfAnEarlierReleaseOpens() throws IOException, EnvelopeException {
    assertThat(ManifestCodec.parse(read("golden/manifest.v2.json")).verify(key))
        .isEqualTo(goldenManifest());
  }

  @Test
  void theLinkedManifestIsWrittenByteForByte() throws IOException, EnvelopeException {
    byte[] golden = read("golden/manifest.v2-linked.json");

    assertThat(new String(ManifestCodec.encode(linkedManifest(), key), StandardCharsets.UTF_8))
        .isEqualTo(new String(golden, StandardCharsets.UTF_8));
    assertThat(ManifestCodec.parse(golden).verify(key)).isEqualTo(linkedManifest());
  }

  @Test
  void theLinkedManifestAndItsFilesAreDecodedByThePageAlone()
      throws IOException, GeneralSecurityException {
    IndependentDecoder decoder = decoder(counting(0, 32), LINKED);
    JsonNode body = decoder.decodeManifest(read("golden/manifest.v2-linked.json"));

    SortedMap<Integer, byte[]> decoded =
        decoder.decodeSegment(
            body.at("/segments/0"),
            Map.of(
                "00000000-a-golden.seg", golden("overlay.v3.hex"),
                "00000000-a-base.seg", golden("segment.v3.hex")));

    assertThat(body.get("needsRelease").textValue()).isEqualTo("0.4.0");
    assertThat(decoder.decodeField(body, "hashes")).isEqualTo(newerDisk.hashes().encode());
    assertThat(decoded).containsOnlyKeys(0, 2);
    assertThat(decoded.get(0)).isEqualTo(newerDisk.block(0, 0));
    assertThat(decoded.get(2)).isEqualTo(newerDisk.block(0, 2));
  }

  @Test
  void theGoldenManifestIsDecodedByThePageAlone() throws IOException, GeneralSecurityException {
    JsonNode body =
        decoder(counting(0, 32), GOLDEN).decodeManifest(read("golden/manifest.v2.json"));

    assertThat(body.get("version").intValue()).isEqualTo(2);
    assertThat(decoder(counting(0, 32), GOLDEN).decodeField(body, "catalog"))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("{}");
    assertThat(decoder(counting(0, 32), GOLDEN).decodeField(body, "hashes"))
        .isEqualTo(disk.hashes().encode());
    assertThat(body.at("/segments/0/digest").textValue())
        .isEqualTo(IndependentDecoder.digest(golden("segment.v2.hex")));
  }

  @Test
  void freshSegmentsAreDecodedByThePageAlone() throws GeneralSecurityException {
    byte[] keyBytes = counting(7, 32);
    DataKey fresh = DataKey.takeOwnershipOf(keyBytes.clone());
    for (int segment = 0; segment < 2; segment++) {
      SealedFile file = SealedSegments.seal(fresh, CONTEXT, segment, salt(segment), blocks(0, 2));

      SortedMap<Integer, byte[]> decoded =
          decoder(keyBytes, CONTEXT).decodeSegment(segment, file.bytes());

      assertThat(decoded).containsOnlyKeys(0, 2);
      assertThat(decoded.get(0)).isEqualTo(plain(CONTEXT, segment, 0));
      assertThat(decoded.get(2)).isEqualTo(plain(CONTEXT, segment, 2));
      assertThat(IndependentDecoder.digest(file.bytes())).isEqualTo(file.receipt().digest());
    }
  }

  private static TestDisk diskEndingWith(byte[] lastBlock) {
    return new TestDisk(
        GOLDEN.geometry(),
        ByteBuffer.allocate(8292)
            .put("a".repeat(4096).getBytes(StandardCharsets.US_ASCII))
            .put(8192, lastBlock)
            .array());
  }

  private SegmentDecryptor open(SealContext context, byte[] file, Optional<KeyMask> mask)
      throws EnvelopeException {
    byte[] head = Arrays.copyOf(file, IndependentDecoder.headLength(file));
    return new SegmentDecryptor(key, context, 0, head, mask);
  }

  private Manifest goldenManifest() throws IOException, EnvelopeException {
    try (SegmentDecryptor file = open(GOLDEN, golden("segment.v2.hex"), Optional.empty())) {
      return manifest(GOLDEN, disk, file.head().receipt(new AttemptId("a-golden")));
    }
  }

  private Manifest linkedManifest() throws IOException, EnvelopeException {
    try (SegmentDecryptor file = open(GOLDEN, golden("overlay.v3.hex"), Optional.empty())) {
      SegmentReceipt receipt = file.head().receipt(new AttemptId("a-golden"));
      return manifest(
          LINKED, newerDisk, receipt.withKeyMask(Optional.of(file.maskFor(key, LINKED))));
    }
  }

  private Manifest manifest(SealContext context, TestDisk content, SegmentReceipt receipt) {
    return new Manifest(
        new RegionId("region-a"),
        SNAPSHOT,
        context,
        new WrappedKey(new KeyId("key-golden"), 1, "AAAA"),
        List.of(receipt),
        SealedManifestField.of(content.hashes(), key, SNAPSHOT, counting(96, 32)),
        SealedManifestField.of(new SerializedCatalogEntry("{}"), key, SNAPSHOT, counting(64, 32)));
  }

  private static IndependentDecoder decoder(byte[] key, SealContext context) {
    SnapshotGeometry cut = context.geometry();
    return new IndependentDecoder(
        key,
        context.sealId().value(),
        cut.sizeBytes(),
        cut.blockSizeBytes(),
        cut.segmentSizeBytes());
  }

  private static byte[] golden(String name) throws IOException {
    String hex = new String(read("golden/" + name), StandardCharsets.US_ASCII);
    return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
  }

  private static byte[] read(String resource) throws IOException {
    try (InputStream in = GoldenFileTest.class.getClassLoader().getResourceAsStream(resource)) {
      if (in == null) {
        throw new IOException("no resource " + resource);
      }
      return in.readAllBytes();
    }
  }

  private static byte[] counting(int start, int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) (start + i);
    }
    return bytes;
  }
}
