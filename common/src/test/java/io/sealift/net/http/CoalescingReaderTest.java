package io.sealift.net.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.net.dial.LoopbackSockets;
import io.sealift.runtime.schedule.ManualRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CoalescingReaderTest {
  private final SocketChannel writer = SocketChannel.open();
  private final SocketChannel channel = LoopbackSockets.connectPair(writer);

  CoalescingReaderTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    writer.close();
    channel.close();
  }

  @Test
  void theWritesAfterAnIdlePeriodAreJoined() throws IOException {
    write("header ");

    assertThat(readAfter(CoalescingReader.IDLE_PERIOD, () -> write("body")))
        .isEqualTo("header body");
  }

  @Test
  void aBusyConnectionGetsEachWriteAsItArrives() throws IOException {
    write("header ");

    assertThat(readAfter(CoalescingReader.IDLE_PERIOD.minusMillis(1), () -> write("body")))
        .isEqualTo("header ");
  }

  @Test
  void aSingleWriteDoesNotWaitForAnother() throws IOException {
    write("whole");

    assertThat(readAfter(CoalescingReader.IDLE_PERIOD, () -> {})).isEqualTo("whole");
  }

  @Test
  void theLastBytesComeBeforeTheEndOfTheStream() throws IOException {
    write("last");
    writer.close();

    assertThat(readAfter(CoalescingReader.IDLE_PERIOD, () -> {})).isEqualTo("last");
    assertThat(readerAfter(Duration.ZERO, () -> {}).readInto(ByteBuffer.allocate(1))).isFalse();
  }

  private String readAfter(Duration wait, Runnable afterFirstRead) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(100);
    assertThat(readerAfter(wait, afterFirstRead).readInto(buffer)).isTrue();
    return US_ASCII.decode(buffer.flip()).toString();
  }

  /** The reader asks for the time before and after its first read, which thus takes this long. */
  private CoalescingReader readerAfter(Duration wait, Runnable afterFirstRead) {
    var readings =
        List.<Supplier<Instant>>of(
                () -> Instant.EPOCH,
                () -> {
                  afterFirstRead.run();
                  return Instant.EPOCH.plus(wait);
                })
            .iterator();
    return new CoalescingReader(
        channel, new ManualRuntime(() -> Instant.EPOCH, () -> readings.next().get()));
  }

  /** Returns when the bytes can be read. */
  private void write(String text) {
    try {
      writer.write(US_ASCII.encode(text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Awaitility.await().until(() -> channel.socket().getInputStream().available() == text.length());
  }
}
