package io.sealift.agent.envelope;

import static io.sealift.agent.envelope.SealedSegments.CONTEXT;
import static io.sealift.agent.envelope.SealedSegments.blocks;
import static io.sealift.agent.envelope.SealedSegments.plain;
import static io.sealift.agent.envelope.SealedSegments.salt;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.TestDisk;
import io.sealift.agent.envelope.SealedSegments.SealedFile;
import io.sealift.model.AttemptId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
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

/**
 * Pins format version 2. The golden files are never edited: a change of the format adds new ones
 * beside them.
 *
 * <p>They were made with data key 00 01 … 1f, salt 20 21 … 3f, seal id {@code c-golden}, a disk of
 * 8292 bytes in blocks of 4096 and segments of 12288; its first block holds only the byte 61 and is
 * compressed, the second one is zero, and the third one holds the bytes 00 01 … 63.
 */
class GoldenFileTest {
  private static final SealContext GOLDEN =
      new SealContext(new SealId("c-golden"), new SnapshotGeometry(2 * 4096 + 100, 4096, 3 * 4096));

  /** Not compressed by the test, because releases of zstd give different frames. */
  private static final byte[] FRAME = HexFormat.of().parseHex("28b52ffd60000f03800061");

  private final TestDisk disk =
      new TestDisk(
          GOLDEN.geometry(),
          ByteBuffer.allocate(8292)
              .put("a".repeat(4096).getBytes(StandardCharsets.US_ASCII))
              .put(8192, counting(0, 100))
              .array());
  private final DataKey key = DataKey.takeOwnershipOf(counting(0, 32));

  @ParameterizedTest
  @EnumSource(AeadEngine.class)
  void theGoldenSegmentIsWrittenByteForByte(AeadEngine engine) throws IOException {
    try (SegmentEncryptor encryptor =
        new SegmentEncryptor(
            key, GOLDEN, disk.hashes(0), counting(32, 32), Optional.empty(), engine)) {
      SealedFile file =
          SealedSegments.seal(encryptor, new TreeMap<>(Map.of(0, FRAME, 2, disk.block(0, 2))));

      assertThat(file.bytes()).isEqualTo(goldenSegment());
    }
  }

  @Test
  void theGoldenSegmentOpens() throws IOException, EnvelopeException {
    byte[] file = goldenSegment();

    byte[] opened = new byte[100];
    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(key, GOLDEN, 0, Arrays.copyOf(file, 300), Optional.empty())) {
      decryptor.open(2, SealedSegments.frame(decryptor.head(), 2, file), opened);
    }

    assertThat(opened).isEqualTo(counting(0, 100));
  }

  @Test
  void theGoldenSegmentIsDecodedByThePageAlone() throws IOException, GeneralSecurityException {
    SortedMap<Integer, byte[]> decoded =
        decoder(counting(0, 32), GOLDEN).decodeSegment(0, goldenSegment());

    assertThat(decoded).containsOnlyKeys(0, 2);
    assertThat(decoded.get(0)).isEqualTo(disk.block(0, 0));
    assertThat(decoded.get(2)).isEqualTo(counting(0, 100));
  }

  @Test
  void theGoldenManifestIsWrittenByteForByte() throws IOException, EnvelopeException {
    byte[] golden = read("golden/manifest.v2.json");

    assertThat(new String(ManifestCodec.encode(goldenManifest(), key), StandardCharsets.UTF_8))
        .isEqualTo(new String(golden, StandardCharsets.UTF_8));
    assertThat(ManifestCodec.parse(golden).verify(key)).isEqualTo(goldenManifest());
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
        .isEqualTo(IndependentDecoder.digest(goldenSegment()));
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

  private Manifest goldenManifest() throws IOException, EnvelopeException {
    SegmentHead head;
    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(
            key, GOLDEN, 0, Arrays.copyOf(goldenSegment(), 300), Optional.empty())) {
      head = decryptor.head();
    }
    return new Manifest(
        new RegionId("region-a"),
        new SnapshotId("s-golden"),
        GOLDEN,
        new WrappedKey(new KeyId("key-golden"), 1, "AAAA"),
        List.of(head.receipt(new AttemptId("a-golden"))),
        SealedManifestField.of(disk.hashes(), key, new SnapshotId("s-golden"), counting(96, 32)),
        SealedManifestField.of(
            new SerializedCatalogEntry("{}"), key, new SnapshotId("s-golden"), counting(64, 32)));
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

  private static byte[] goldenSegment() throws IOException {
    String hex = new String(read("golden/segment.v2.hex"), StandardCharsets.US_ASCII);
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
