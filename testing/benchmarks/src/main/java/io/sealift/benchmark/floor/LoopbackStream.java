package io.sealift.benchmark.floor;

import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Measures one TCP connection over loopback. The receiver reads into a large buffer and drops the
 * bytes.
 *
 * @param usesSendfile whether the bytes come from the file, or always from the same buffer
 */
record LoopbackStream(boolean usesSendfile, Path file, long bytes) {
  private static final int BUFFER = 512 << 10;
  private static final long TIMEOUT_SECONDS = 300;

  Sample run() throws IOException, InterruptedException {
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Stopwatch watch = Stopwatch.start();
      FutureTask<Long> sent = new FutureTask<>(() -> send(server));
      new Thread(sent, "loopback-sender").start();
      try (SocketChannel socket = server.accept()) {
        drain(socket);
      }
      sent.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return watch.stop();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("the sender has not ended", e);
    }
  }

  /** Returns the number of sent bytes. */
  private long send(ServerSocketChannel server) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
    long at = 0;
    try (SocketChannel socket = SocketChannel.open(server.getLocalAddress());
        FileChannel channel = FileChannel.open(file)) {
      while (at < bytes) {
        at +=
            usesSendfile
                ? channel.transferTo(at, bytes - at, socket)
                : socket.write(buffer.clear().limit((int) Math.min(BUFFER, bytes - at)));
      }
    }
    return at;
  }

  private void drain(SocketChannel socket) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
    for (long at = 0; at < bytes; ) {
      buffer.clear();
      int count = socket.read(buffer);
      if (count < 0) {
        throw new IOException("the stream ended early");
      }
      at += count;
    }
  }
}
