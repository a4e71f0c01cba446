package io.sealift.benchmark.product;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards TCP connections from one local port to another, at a shared rate and with a delay. It
 * loses nothing. A connection opens at once, so an agent takes the link for a short one, and uses
 * fewer connections than it would on a real link.
 */
public final class SlowLink implements AutoCloseable {
  private static final int CHUNK_BYTES = 16 << 10;

  private final ServerSocket near = listen();
  private final int farPort;
  private final long bytesPerSecond;
  private final long delayNanos;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** Opens the near port. The server must listen on the {@link #farPort}. */
  public SlowLink(long bytesPerSecond, Duration roundTrip) throws IOException {
    this.bytesPerSecond = bytesPerSecond;
    this.delayNanos = roundTrip.toNanos() / 2;
    try (ServerSocket free = listen()) {
      farPort = free.getLocalPort();
    }
    var unused = threads.submit(this::accept);
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  }

  int nearPort() {
    return near.getLocalPort();
  }

  int farPort() {
    return farPort;
  }

  private Void accept() throws IOException {
    AtomicLong requestsEnd = new AtomicLong(System.nanoTime());
    AtomicLong answersEnd = new AtomicLong(System.nanoTime());
    while (true) {
      Socket client = near.accept();
      Socket server = new Socket(InetAddress.getLoopbackAddress(), farPort);
      var unusedRequests = threads.submit(() -> forward(client, server, requestsEnd));
      var unusedAnswers = threads.submit(() -> forward(server, client, answersEnd));
    }
  }

  /**
   * Forwards one direction, until one of the two sides closes its connection.
   *
   * @param busyUntil when this direction of the link has sent the bytes of all connections
   */
  private Void forward(Socket from, Socket to, AtomicLong busyUntil) throws IOException {
    ScheduledExecutorService line = Executors.newSingleThreadScheduledExecutor();
    to.setTcpNoDelay(true);
    byte[] buffer = new byte[CHUNK_BYTES];
    try {
      for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
        byte[] chunk = Arrays.copyOf(buffer, read);
        long nanos = TimeUnit.SECONDS.toNanos(read) / bytesPerSecond;
        long left =
            busyUntil.updateAndGet(end -> Math.max(end, System.nanoTime()) + nanos)
                - System.nanoTime();
        var unused = line.schedule(() -> write(to, chunk), left + delayNanos, TimeUnit.NANOSECONDS);
        // Like a router, the link buffers a little, so that a late thread does not leave it idle.
        LockSupport.parkNanos(left - delayNanos);
      }
      return null;
    } finally {
      var unused = line.schedule(() -> close(to), 3 * delayNanos, TimeUnit.NANOSECONDS);
      line.shutdown();
    }
  }

  private static Void write(Socket to, byte[] chunk) throws IOException {
    to.getOutputStream().write(chunk);
    return null;
  }

  private static Void close(Socket socket) throws IOException {
    socket.close();
    return null;
  }

  @Override
  public void close() throws IOException {
    near.close();
    threads.shutdown();
  }
}
