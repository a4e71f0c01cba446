package io.sealift.system.process;

import io.sealift.system.harness.Unchecked;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Opens connections from 1,000 addresses, sends the same bytes on each, and reads nothing. */
final class Flood implements AutoCloseable {
  private final AtomicInteger sent = new AtomicInteger();
  private final Thread thread;
  private volatile boolean isOver;

  /**
   * @param tls makes a handshake first, unless it is null
   * @param kept how many of the newest connections stay open
   */
  Flood(int port, @Nullable SSLSocketFactory tls, byte[] bytes, int kept) {
    thread = new Thread(() -> run(port, tls, bytes, kept), "flood");
    thread.start();
  }

  /** The number of connections that took all bytes. */
  int sent() {
    return sent.get();
  }

  private void run(int port, @Nullable SSLSocketFactory tls, byte[] bytes, int kept) {
    Deque<Socket> open = new ArrayDeque<>();
    for (int n = 0; !isOver; n = (n + 1) % 1000) {
      Socket socket = new Socket();
      open.add(socket);
      try {
        socket.setReceiveBufferSize(16 << 10);
        socket.setSendBufferSize(1 << 18);
        socket.setSoTimeout(10_000);
        socket.setSoLinger(true, 0);
        socket.bind(new InetSocketAddress("127.7.%d.%d".formatted(n / 250, 1 + n % 250), 0));
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 100);
        Socket wire = tls == null ? socket : tls.createSocket(socket, "localhost", port, false);
        wire.getOutputStream().write(bytes);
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
