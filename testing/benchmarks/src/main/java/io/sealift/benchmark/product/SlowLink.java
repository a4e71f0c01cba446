package io.sealift.benchmark.product;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards TCP connections between local ports, at a shared rate and with a delay. It loses
 * nothing, except in an outage. A connection opens at once, so an agent takes the link for a short
 * one, and uses fewer connections than it would on a real link. Safe for use by many threads.
 */
public final class SlowLink implements AutoCloseable {
  private static final int CHUNK_BYTES = 16 << 10;

  /** Clients connect to the near port. Their server must listen on the far port. */
  public record Route(int nearPort, int farPort) {}

  private record Schedule(OutageSchedule outages, long startNanos) {
    Duration elapsed() {
      return Duration.ofNanos(System.nanoTime() - startNanos);
    }
  }

  private final long bytesPerSecond;
  private final long delayNanos;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong requestsEnd = new AtomicLong(System.nanoTime());
  private final AtomicLong answersEnd = new AtomicLong(System.nanoTime());
  private final AtomicLong forwarded = new AtomicLong();
  private volatile Optional<Schedule> schedule = Optional.empty();

  public SlowLink(long bytesPerSecond, Duration roundTrip) {
    this.bytesPerSecond = bytesPerSecond;
    this.delayNanos = roundTrip.toNanos() / 2;
  }

  /** Opens a further pair of ports. All routes share the rate, and have the same delay. */
  public Route newRoute() throws IOException {
    ServerSocket near = listen();
    listeners.add(near);
    try (ServerSocket free = listen()) {
      Route route = new Route(near.getLocalPort(), free.getLocalPort());
      var _ = threads.submit(() -> accept(near, route.farPort()));
      return route;
    }
  }

  /**
   * Interrupts the line from now on. In an outage, it forwards nothing and closes new connections.
   * Older connections are silent, and break when the line returns, as behind a router that has
   * restarted. So even an outage that is shorter than all timeouts interrupts a transfer.
   */
  public void interrupt(OutageSchedule outages) {
    schedule = Optional.of(new Schedule(outages, System.nanoTime()));
  }

  /** The number of outages that have started. */
  public long outageCount() {
    return schedule.map(each -> each.outages().startedAfter(each.elapsed())).orElse(0L);
  }

  /** The bytes that the link has carried in both directions, without headers of TCP. */
  public long forwardedBytes() {
    return forwarded.get();
  }

  private Duration outageLeft() {
    return schedule.map(each -> each.outages().leftAfter(each.elapsed())).orElse(Duration.ZERO);
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  }

  private Void accept(ServerSocket near, int farPort) throws IOException {
    while (true) {
      Socket client = near.accept();
      long outages = outageCount();
      if (!outageLeft().isZero()) {
        client.close();
        continue;
      }
      try {
        Socket server = new Socket(InetAddress.getLoopbackAddress(), farPort);
        var unusedRequests = threads.submit(() -> forward(client, server, requestsEnd, outages));
        var unusedAnswers = threads.submit(() -> forward(server, client, answersEnd, outages));
      } catch (IOException e) {
        // The server does not listen yet.
        client.close();
      }
    }
  }

  /**
   * Forwards one direction, until one of the two sides closes its connection, or an outage starts.
   *
   * @param busyUntil when this direction of the link has sent the bytes of all connections
   * @param outages the number of outages before this connection
   */
  private Void forward(Socket from, Socket to, AtomicLong busyUntil, long outages)
      throws IOException {
    // A queue keeps the order of the chunks. Timers would not, if this thread is late to set one.
    ExecutorService line = Executors.newSingleThreadExecutor();
    byte[] buffer = new byte[CHUNK_BYTES];
    try {
      to.setTcpNoDelay(true);
      for (int read;
          (read = from.getInputStream().read(buffer)) >= 0 && outageCount() == outages; ) {
        byte[] chunk = Arrays.copyOf(buffer, read);
        long nanos = TimeUnit.SECONDS.toNanos(read) / bytesPerSecond;
        long sentAt = busyUntil.updateAndGet(end -> Math.max(end, System.nanoTime()) + nanos);
        forwarded.addAndGet(read);
        var _ = line.submit(() -> writeAt(sentAt + delayNanos, to, chunk));
        // Like a router, the link buffers a little, so that a late thread does not leave it idle.
        waitUntil(sentAt - delayNanos);
      }
      return null;
    } finally {
      long end = System.nanoTime() + outageLeft().toNanos() + 3 * delayNanos;
      var _ = line.submit(() -> closeAt(end, to));
      line.shutdown();
    }
  }

  private static Void writeAt(long nanoTime, Socket to, byte[] chunk) throws IOException {
    waitUntil(nanoTime);
    to.getOutputStream().write(chunk);
    return null;
  }

  private static Void closeAt(long nanoTime, Socket socket) throws IOException {
    waitUntil(nanoTime);
    socket.close();
    return null;
  }

  private static void waitUntil(long nanoTime) {
    for (long left; (left = nanoTime - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    threads.shutdown();
  }
}
