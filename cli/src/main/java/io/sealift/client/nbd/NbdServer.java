package io.sealift.client.nbd;

import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves disks read-only to untrusted clients on a Unix socket. Its buffers take at most 40 MiB.
 * Connections have no timeout, because a VM may be idle or paused for days. Thread-safe.
 */
public final class NbdServer implements AutoCloseable {
  /**
   * The connection limit. At the limit, a new client evicts the oldest one still in its handshake,
   * or is refused.
   */
  public static final int MAX_CONNECTIONS = 512;

  private static final Logger LOGGER = LoggerFactory.getLogger(NbdServer.class);
  private static final long IDLE_THREAD_SECONDS = 5;

  private final ServerSocketChannel listener;
  private final SocketFile socketFile;
  private final NbdExports exports;
  private final ReplyBufferPool buffers = new ReplyBufferPool();
  private final Set<NbdConnection> connections = new LinkedHashSet<>();
  private final Worker acceptor = SystemRuntime.INSTANCE.worker("nbd-accept");

  /**
   * An unbounded pool: the limits on connections and buffers bound its threads. Idle threads exit,
   * so it needs no shutdown.
   */
  private final Executor executor =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_THREAD_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          NbdServer::newThread);

  private boolean isRejecting;

  private NbdServer(ServerSocketChannel listener, SocketFile socketFile, NbdExports exports) {
    this.listener = listener;
    this.socketFile = socketFile;
    this.exports = exports;
  }

  /**
   * Listens in the background. Replaces the socket of a server that was killed.
   *
   * @param group the Unix group that may connect (mode 0660); if empty, only the owner may (mode
   *     0600)
   * @throws IOException with one line for users, for example if the path is in use or too long
   */
  public static NbdServer start(Path socket, Optional<String> group, NbdExports exports)
      throws IOException {
    ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      NbdServer server = new NbdServer(listener, SocketFile.bind(listener, socket, group), exports);
      server.acceptor.repeat(Duration.ZERO, Backoff.CONNECTION.maxDelay(), server::accept);
      return server;
    } catch (IOException e) {
      listener.close();
      throw e;
    }
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "nbd");
    thread.setDaemon(true);
    return thread;
  }

  private void accept() {
    try {
      while (true) {
        NbdConnection connection = new NbdConnection(listener.accept(), buffers, executor);
        if (admit(connection)) {
          executor.execute(() -> serve(connection));
        } else {
          connection.close();
        }
      }
    } catch (IOException e) {
      if (listener.isOpen()) {
        LOGGER.atWarn().setCause(e).log("cannot accept an NBD client");
      }
    }
  }

  private synchronized boolean admit(NbdConnection connection) {
    if (connections.size() >= MAX_CONNECTIONS) {
      Optional<NbdConnection> oldest =
          connections.stream().filter(NbdConnection::isInHandshake).findFirst();
      if (oldest.isEmpty()) {
        if (!isRejecting) {
          LOGGER.atWarn().log("too many NBD connections; new ones are refused");
        }
        isRejecting = true;
        return false;
      }
      oldest.get().close();
      connections.remove(oldest.get());
    }
    isRejecting = false;
    return listener.isOpen() && connections.add(connection);
  }

  private void serve(NbdConnection connection) {
    try {
      connection.serve(exports);
    } finally {
      synchronized (this) {
        connections.remove(connection);
      }
    }
  }

  /**
   * Deletes the socket and closes all connections. Close the server before its exports: QEMU
   * retries a read after a disconnect, but passes a read error to its guest.
   */
  @Override
  public synchronized void close() {
    try (acceptor;
        listener) {
      socketFile.delete();
    } catch (IOException e) {
      LOGGER.atWarn().setCause(e).log("cannot delete the NBD socket");
    }
    connections.forEach(NbdConnection::close);
  }
}
