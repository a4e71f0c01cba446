package io.sealift.benchmark.limit;

import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Measures one TCP connection over loopback. The receiver reads into a large buffer and drops the
 * bytes.
 *
 * @param usesSendfile whether the bytes come from the file, or always from the same buffer
 */
record LoopbackLimit(boolean usesSendfile, Path file, long bytes) {
  private static final int BUFFER = 512 << 10;
  private static final long TIMEOUT_SECONDS = 300;

  Sample run() throws IOException, InterruptedException {
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Stopwatch watch = Stopwatch.start();
      CompletableFuture<Void> sent =
          CompletableFuture.runAsync(
              () -> {
                try (SocketChannel socket = SocketChannel.open(server.getLocalAddress())) {
                  send(socket);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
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

  private void send(SocketChannel socket) throws IOException {
    if (usesSendfile) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        for (long at = 0; at < bytes; ) {
          at += channel.transferTo(at, bytes - at, socket);
        }
      }
      return;
    }
    ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
    for (long at = 0; at < bytes; ) {
      buffer.clear().limit((int) Math.min(BUFFER, bytes - at));
      while (buffer.hasRemaining()) {
        at += socket.write(buffer);
      }
    }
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
