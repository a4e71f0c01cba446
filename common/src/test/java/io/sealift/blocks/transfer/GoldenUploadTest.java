package io.sealift.blocks.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.MemoryDisk;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.cipher.TransferCipher;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The frames of an upload, as the agent receives and answers them.
 *
 * <p>The key is 00 01 … 1f. The segment has 10 blocks of 4096 bytes, and the last one has only 100.
 * Block 1 is filled with 01, block 9 holds 00 01 … 63, and the others are empty.
 */
class GoldenUploadTest {
  private static final int BLOCK = 4096;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(9 * BLOCK + 100, BLOCK, 16 * BLOCK);

  @ParameterizedTest
  @CsvSource({
    "full, none, full, true",
    "list, equal, equal, true",
    "list, other, missing, false",
    "changed, other, changed, true"
  })
  void aGoldenRequestGetsItsGoldenAnswer(
      String request, String older, String answer, boolean isDone) throws Exception {
    Bodies bodies =
        new Bodies(ByteBuffer.wrap(golden(request + ".request")), new ByteArrayOutputStream());
    byte[] written = new byte[disk().length];

    try (SealedChannel channel =
            new SealedChannel(
                SystemRuntime.INSTANCE,
                bodies,
                TransferCipher.ofAgent(counting(32)),
                StopSignal.NONE);
        DeltaBase base = older(older)) {
      ChannelSegmentSource source = new ChannelSegmentSource(channel, GEOMETRY, 0, bytes -> {});
      try {
        MemoryTransfer.receive(
            source,
            base,
            block ->
                System.arraycopy(block.plain(), 0, written, block.number() * BLOCK, block.length()),
            LinkSpeedEstimator.SendMode.UNCHANGED);
        source.sendDone("a-1".getBytes(StandardCharsets.US_ASCII));
      } catch (FailureException e) {
        channel.refuse(409, e.getMessage() + "\n");
      }
    }

    assertThat(bodies.answer().toByteArray()).isEqualTo(golden(answer + ".answer"));
    assertThat(bodies.request().hasRemaining()).isFalse();
    assertThat(Arrays.equals(written, disk())).isEqualTo(isDone);
  }

  private static byte[] counting(int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) i;
    }
    return bytes;
  }

  private static byte[] disk() {
    byte[] bytes = new byte[9 * BLOCK + 100];
    Arrays.fill(bytes, BLOCK, 2 * BLOCK, (byte) 1);
    System.arraycopy(counting(100), 0, bytes, 9 * BLOCK, 100);
    return bytes;
  }

  private static DeltaBase older(String kind) throws FailureException {
    MemoryDisk older = new MemoryDisk(disk().length);
    System.arraycopy(disk(), 0, older.bytes(), 0, disk().length);
    if (kind.equals("other")) {
      older.bytes()[9 * BLOCK] = 1;
    }
    return kind.equals("none")
        ? DeltaBase.none()
        : DeltaBase.open(SystemRuntime.INSTANCE, () -> new FileDisk(older, GEOMETRY), GEOMETRY);
  }

  private static byte[] golden(String name) throws IOException {
    try (InputStream file =
        GoldenUploadTest.class.getResourceAsStream("/golden/upload/" + name + ".hex")) {
      return HexFormat.of()
          .parseHex(
              new String(file.readAllBytes(), StandardCharsets.US_ASCII).replaceAll("\\s", ""));
    }
  }

  /** A request that is complete before its answer starts. */
  private record Bodies(ByteBuffer request, ByteArrayOutputStream answer)
      implements SealedChannel.ByteTransport {
    @Override
    public void write(ByteBuffer frame) {
      answer.write(frame.array(), frame.arrayOffset(), frame.position());
    }

    @Override
    public void read(byte[] into, int length, StopSignal stop) throws FailureException {
      if (request.remaining() < length) {
        throw new FailureException(FailureCode.SOURCE_UNREACHABLE, "ended too early");
      }
      request.get(into, 0, length);
    }

    @Override
    public boolean hasInput() {
      return false;
    }
  }
}
