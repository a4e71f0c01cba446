package io.sealift.client.nbd;

import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one NBD client. One thread reads requests, and worker threads reply in any order, using
 * buffers from a shared pool. If the pool is exhausted, one worker continues with a small private
 * buffer, so clients never block each other. Any thread may close the connection.
 */
final class NbdConnection {
  private static final Logger LOGGER = LoggerFactory.getLogger(NbdConnection.class);

  /** The most worker threads per connection, matching QEMU's number of concurrent requests. */
  private static final int MAX_WORKERS = 16;

  private static final int MAX_PENDING_REQUESTS = 128;
  private static final int PRIVATE_BUFFER_BYTES = 16 << 10;

  private final NbdMessageChannel channel;
  private final ReplyBufferPool buffers;
  private final Executor executor;
  private final Deque<NbdRequest> pendingRequests = new ArrayDeque<>();
  private final Set<Thread> threads = new HashSet<>();
  private ReplyBufferPool.@Nullable Buffer privateBuffer;
  private int workerCount;
  private boolean closed;
  private volatile NbdHandshake.@Nullable NegotiatedSession session;

  NbdConnection(ByteChannel channel, ReplyBufferPool buffers, Executor executor) {
    this.channel = new NbdMessageChannel(channel);
    this.buffers = buffers;
    this.executor = executor;
  }

  boolean isInHandshake() {
    return session == null;
  }

  /** Serves the client until the connection ends. */
  void serve(NbdExports exports) {
    NbdHandshake handshake = new NbdHandshake(channel, exports);
    try {
      registerThread();
      session = handshake.run().orElse(null);
      if (session != null) {
        for (NbdRequest request = NbdRequest.receive(channel);
            request.type() != NbdProtocol.CMD_DISC;
            request = NbdRequest.receive(channel)) {
          submit(request);
        }
        awaitWorkers();
      }
    } catch (IOException | InterruptedException e) {
      LOGGER.atDebug().setCause(e).log("an NBD connection ended");
    } finally {
      unregisterThread();
      close();
      try (handshake) {
        awaitWorkers();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private synchronized void submit(NbdRequest request) throws InterruptedException {
    while (pendingRequests.size() >= MAX_PENDING_REQUESTS) {
      wait();
    }
    pendingRequests.add(request);
    if (workerCount >= MAX_WORKERS) {
      return;
    }
    Optional<ReplyBufferPool.Buffer> pooledBuffer = buffers.tryAcquire(workerCount == 0);
    if (pooledBuffer.isPresent() || workerCount == 0) {
      ReplyBufferPool.Buffer buffer = pooledBuffer.orElseGet(this::privateBuffer);
      executor.execute(() -> runWorker(buffer, pooledBuffer.isPresent()));
      workerCount++;
    }
  }

  private ReplyBufferPool.Buffer privateBuffer() {
    if (privateBuffer == null) {
      privateBuffer = new ReplyBufferPool.Buffer(PRIVATE_BUFFER_BYTES);
    }
    return privateBuffer;
  }

  private void runWorker(ReplyBufferPool.Buffer buffer, boolean isPooled) {
    boolean retired = false;
    try {
      registerThread();
      for (NbdRequest request = nextOrRetire(); request != null; request = nextOrRetire()) {
        new NbdReplyWriter(channel, Objects.requireNonNull(session), request, buffer).send();
      }
      retired = true;
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("an NBD reply was not sent");
    } finally {
      if (!retired) {
        close();
        retire();
      }
      if (isPooled) {
        buffers.release(buffer);
      }
    }
  }

  /**
   * Returns the next queued request, or retires the calling worker and returns null. This is
   * atomic, so that no request is left waiting for an exiting worker.
   */
  private synchronized @Nullable NbdRequest nextOrRetire() {
    if (pendingRequests.isEmpty()) {
      retire();
    }
    notifyAll();
    return pendingRequests.poll();
  }

  private synchronized void retire() {
    unregisterThread();
    workerCount--;
    notifyAll();
  }

  private synchronized void awaitWorkers() throws InterruptedException {
    while (workerCount > 0) {
      wait();
    }
  }

  /** Registers the calling thread, so that {@link #close} interrupts it. */
  private synchronized void registerThread() throws ClosedChannelException {
    if (closed) {
      throw new ClosedChannelException();
    }
    threads.add(Thread.currentThread());
  }

  private synchronized void unregisterThread() {
    threads.remove(Thread.currentThread());
    Thread.interrupted();
  }

  /**
   * Closes the channel before it interrupts the workers, so that the client sees a disconnect
   * instead of read errors.
   */
  void close() {
    try {
      channel.channel().close();
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("an NBD connection did not close");
    }
    synchronized (this) {
      closed = true;
      threads.forEach(Thread::interrupt);
    }
  }
}
