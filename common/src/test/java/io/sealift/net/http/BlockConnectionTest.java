package io.sealift.net.http;

import static io.sealift.model.StopSignal.NONE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockConnectionTest {
  private static final String CHUNKED = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n";
  private BlockConnection connection;
  private Socket peer;

  @BeforeEach
  void connect() throws IOException, FailureException {
    connect(Duration.ofMinutes(1));
  }

  private void connect(Duration progress) throws IOException, FailureException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      connection =
          BlockConnection.open(
              new Endpoint("127.0.0.1", server.getLocalPort()),
              new BlockConnection.Timeouts(Duration.ofMinutes(1), progress),
              NONE);
      peer = server.accept();
    }
  }

  @AfterEach
  void close() throws IOException {
    connection.close();
    peer.close();
  }

  private void answer(String text) throws IOException {
    peer.getOutputStream().write(text.getBytes(US_ASCII));
  }

  private String read(int bytes) throws FailureException {
    ByteBuffer target = ByteBuffer.allocate(bytes);
    connection.readFully(target, NONE);
    return new String(target.array(), US_ASCII);
  }

  @Test
  void chunksAreJoinedUntilTheBodyEnds() throws Exception {
    String large = "x".repeat(0x5000);
    answer(CHUNKED + "2\r\nab\r\n5000\r\n" + large + "\r\n1\r\nc\r\n0\r\n\r\n");

    assertThat(connection.readHead(NONE).status()).isEqualTo(200);
    assertThat(read(0x5003)).isEqualTo("ab" + large + "c");
    assertThatThrownBy(() -> read(1)).hasMessageContaining("ended early");
  }

  @Test
  void theLineEndAfterAChunkIsNoInput() throws Exception {
    answer(CHUNKED + "2\r\nab\r\n");
    connection.readHead(NONE);

    read(1);
    assertThat(connection.hasInput()).isTrue();
    read(1);
    assertThat(connection.hasInput()).isFalse();
    answer("1\r\nc\r\n");
    assertThat(read(1)).isEqualTo("c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1\r\nab\r\n1\r\nc", "-1\r\na", "2;a=b\r\nab", "100000000\r\nab", "\r\n"})
  void malformedChunksAreRefused(String body) throws Exception {
    answer(CHUNKED + body);
    connection.readHead(NONE);

    assertThatThrownBy(() -> read(2)).hasMessageContaining("malformed");
  }

  @Test
  void aLengthTogetherWithChunksIsRefused() throws Exception {
    answer("HTTP/1.1 200 OK\r\ncontent-length: 1\r\ntransfer-encoding: chunked\r\n\r\n");

    assertThatThrownBy(() -> connection.readHead(NONE)).isInstanceOf(FailureException.class);
  }

  @Test
  void aChunkLargerThanTheSocketsBufferArrivesWhole() throws Exception {
    String body = "0123456789abcde".repeat(1 << 20);
    FutureTask<byte[]> received = new FutureTask<>(peer.getInputStream()::readAllBytes);
    new Thread(received).start();

    connection.sendChunk(ByteBuffer.wrap(body.getBytes(US_ASCII)), NONE);
    connection.sendChunk(ByteBuffer.allocate(0), NONE);
    connection.close();

    assertThat(received.get())
        .isEqualTo(("f00000\r\n" + body + "\r\n0\r\n\r\n").getBytes(US_ASCII));
  }

  @Test
  void aPeerThatDoesNotReadEndsTheRequest() throws Exception {
    close();
    connect(Duration.ofMillis(100));

    assertThatThrownBy(() -> connection.sendChunk(ByteBuffer.allocate(32 << 20), NONE))
        .hasMessageContaining("took no byte");
  }

  @Test
  void anInterruptEndsAWait() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> connection.readHead(NONE)).isInstanceOf(FailureException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  /** The peer sends a byte at each check, for longer than the timeout, and reads only then. */
  @Test
  void aWriteWaitsForAPeerThatStillSends() throws Exception {
    close();
    connect(Duration.ofSeconds(2));
    FutureTask<byte[]> received = new FutureTask<>(peer.getInputStream()::readAllBytes);
    Thread reader = new Thread(received);
    long readAt = System.nanoTime() + Duration.ofSeconds(3).toNanos();
    StopSignal slowPeer =
        () -> {
          assertThatCode(() -> answer("w")).doesNotThrowAnyException();
          if (System.nanoTime() - readAt > 0 && reader.getState() == Thread.State.NEW) {
            reader.start();
          }
        };

    assertThatCode(() -> connection.sendChunk(ByteBuffer.allocate(32 << 20), slowPeer))
        .doesNotThrowAnyException();
  }
}
