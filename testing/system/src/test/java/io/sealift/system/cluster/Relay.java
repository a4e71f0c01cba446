package io.sealift.system.cluster;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.system.harness.Unchecked;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Somebody on the line in front of an agent's port. The agent listens on the loopback address and
 * advertises {@link #HOST}, where the relay listens on the same port. Thread-safe.
 */
public final class Relay implements AutoCloseable {
  public static final String HOST = "127.0.0.2";

  private static final int BUFFER_BYTES = 64 << 10;

  private final int port;
  private final ServerSocket server = new ServerSocket();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicLong bytes = new AtomicLong();
  private volatile long limit = Long.MAX_VALUE;
  private volatile Line line = this::forward;

  /** Handles one connection on its own thread. Both sockets are closed afterwards. */
  @FunctionalInterface
  public interface Line {
    void carry(Socket client, Socket agent) throws IOException;
  }

  /** Moves the bytes of one direction. */
  @FunctionalInterface
  public interface Pump {
    void move(Socket from, Socket to) throws IOException;
  }

  /** Listens on a port that is free on both addresses. */
  public Relay() throws IOException {
    this(FreePortFinder.any());
  }

  /** Stands before a server that listens on this port of the loopback address. */
  public Relay(int port) throws IOException {
    this.port = port;
    server.bind(new InetSocketAddress(HOST, port));
    start(this::accept);
  }

  /** Breaks the open connections. */
  public void disconnect() {
    sockets.forEach(Relay::close);
  }

  /** Lets about this many further bytes pass. After them, all connections fall silent. */
  void failAfter(long more) {
    limit = bytes.get() + more;
  }

  /** Ends the failure. The silent connections break. */
  void repair() {
    limit = Long.MAX_VALUE;
    disconnect();
  }

  public int port() {
    return port;
  }

  /** The bytes that {@link #copy} has moved so far, in both directions. */
  long bytes() {
    return bytes.get();
  }

  /** Handles the next connections in this way. */
  public void use(Line next) {
    line = next;
  }

  /** Writes each direction of each of the next connections into a separate file, too. */
  void recordIn(Path directory) throws IOException {
    Files.createDirectories(directory);
    Pump recording =
        (from, to) -> {
          try (OutputStream file = Files.newOutputStream(Files.createTempFile(directory, "", ""))) {
            copy(from, to, file);
          }
        };
    use((client, agent) -> both(client, agent, recording, recording));
  }

  /** Forwards a connection unchanged. */
  public void forward(Socket client, Socket agent) throws IOException {
    both(client, agent, this::copy, this::copy);
  }

  /** Runs both directions at once, until the answer ends. */
  public static void both(Socket client, Socket agent, Pump request, Pump answer)
      throws IOException {
    start(() -> {
      try {
        request.move(client, agent);
        agent.shutdownOutput();
      } catch (IOException e) {
        close(agent);
      }
    });
    answer.move(agent, client);
  }

  /** Moves bytes unchanged. */
  public void copy(Socket from, Socket to) throws IOException {
    copy(from, to, OutputStream.nullOutputStream());
  }

  /** Moves bytes unchanged, and records them. */
  public void copy(Socket from, Socket to, OutputStream record) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    InputStream input = from.getInputStream();
    for (int read = input.read(buffer); read >= 0; read = input.read(buffer)) {
      if (bytes.get() >= limit) {
        input.transferTo(OutputStream.nullOutputStream());
        return;
      }
      bytes.addAndGet(read);
      record.write(buffer, 0, read);
      to.getOutputStream().write(buffer, 0, read);
    }
  }

  private void accept() {
    try {
      while (true) {
        Socket client = server.accept();
        sockets.add(client);
        start(() -> serve(client));
      }
    } catch (IOException e) {
      close();
    }
  }

  private void serve(Socket client) {
    try (Socket agent = new Socket(InetAddress.getLoopbackAddress(), port)) {
      client.setTcpNoDelay(true);
      agent.setTcpNoDelay(true);
      line.carry(client, agent);
    } catch (IOException e) {
      // Either side may leave at any time.
    } finally {
      close(client);
      sockets.remove(client);
    }
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "relay");
    thread.setDaemon(true);
    thread.start();
  }

  private static void close(Closeable socket) {
    Unchecked.run(socket::close);
  }

  @Override
  public void close() {
    close(server);
    disconnect();
  }
}
