package io.sealift.system.process;

import io.sealift.system.harness.Unchecked;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Opens connections from many addresses, does the same on each, and then reads nothing. */
final class Flood implements AutoCloseable {
  static final List<String> STRANGERS =
      IntStream.range(0, 1000)
          .mapToObj(n -> "127.7.%d.%d".formatted(n / 250, 1 + n % 250))
          .toList();

  /** The attack on one connection. It does not count if it throws. */
  interface Attack {
    void on(Socket wire) throws IOException;
  }

  private final AtomicInteger sent = new AtomicInteger();
  private final Thread thread;
  private volatile boolean isOver;

  /**
   * Floods a port with connections that send these bytes.
   *
   * @param tls makes a handshake first, unless it is null
   * @param kept how many of the newest connections stay open
   */
  Flood(int port, @Nullable SSLSocketFactory tls, byte[] bytes, int kept) {
    this(port, tls, STRANGERS, kept, wire -> wire.getOutputStream().write(bytes));
  }

  Flood(int port, @Nullable SSLSocketFactory tls, List<String> addresses, int kept, Attack attack) {
    thread = new Thread(() -> run(port, tls, addresses, kept, attack), "flood");
    thread.start();
  }

  /** The number of connections that took all bytes. */
  int sent() {
    return sent.get();
  }

  private void run(
      int port, @Nullable SSLSocketFactory tls, List<String> addresses, int kept, Attack attack) {
    Deque<Socket> open = new ArrayDeque<>();
    for (int n = 0; !isOver; n = (n + 1) % addresses.size()) {
      Socket socket = new Socket();
      open.add(socket);
      try {
        socket.setReceiveBufferSize(16 << 10);
        socket.setSendBufferSize(1 << 18);
        socket.setSoTimeout(10_000);
        socket.setSoLinger(true, 0);
        socket.bind(new InetSocketAddress(addresses.get(n), 0));
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 100);
        Socket wire = tls == null ? socket : tls.createSocket(socket, "localhost", port, false);
        attack.on(wire);
        sent.incrementAndGet();
      } catch (IOException refused) {
        close(open.removeLast());
      }
      if (open.size() > kept) {
        close(open.remove());
      }
      if (sent.get() >= kept) {
        // The flood shares two cores with its victim. It must take the places, not the processors.
        LockSupport.parkNanos(5_000_000);
      }
    }
    open.forEach(Flood::close);
  }

  private static void close(Socket socket) {
    Unchecked.run(socket::close);
  }

  @Override
  public void close() {
    isOver = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
