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

  private static final int MAX_WAITING_REQUESTS = 128;
  private static final int OWN_BUFFER_BYTES = 16 << 10;

  private final NbdMessageChannel wire;
  private final ReplyBufferPool buffers;
  private final Executor executor;
  private final Deque<NbdRequest> waiting = new ArrayDeque<>();
  private final Set<Thread> threads = new HashSet<>();
  private ReplyBufferPool.@Nullable Buffer ownBuffer;
  private int workers;
  private boolean closed;
  private volatile NbdHandshake.@Nullable NegotiatedSession agreement;

  NbdConnection(ByteChannel channel, ReplyBufferPool buffers, Executor executor) {
    this.wire = new NbdMessageChannel(channel);
    this.buffers = buffers;
    this.executor = executor;
  }

  boolean isInHandshake() {
    return agreement == null;
  }

  /** Serves the client until the connection ends. */
  void serve(NbdExports exports) {
    NbdHandshake handshake = new NbdHandshake(wire, exports);
    try {
      enter();
      agreement = handshake.run().orElse(null);
      if (agreement != null) {
        for (NbdRequest request = NbdRequest.receive(wire);
            request.type() != NbdProtocol.CMD_DISC;
            request = NbdRequest.receive(wire)) {
          submit(request);
        }
        awaitWorkers();
      }
    } catch (IOException | InterruptedException e) {
      LOGGER.atDebug().setCause(e).log("an NBD connection ended");
    } finally {
      leave();
      close();
      try (handshake) {
        awaitWorkers();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private synchronized void submit(NbdRequest request) throws InterruptedException {
    while (waiting.size() >= MAX_WAITING_REQUESTS) {
      wait();
    }
    waiting.add(request);
    if (workers >= MAX_WORKERS) {
      return;
    }
    Optional<ReplyBufferPool.Buffer> shared = buffers.take(workers == 0);
    if (shared.isPresent() || workers == 0) {
      ReplyBufferPool.Buffer buffer = shared.orElseGet(this::ownBuffer);
      executor.execute(() -> work(buffer, shared.isPresent()));
      workers++;
    }
  }

  private ReplyBufferPool.Buffer ownBuffer() {
    if (ownBuffer == null) {
      ownBuffer = new ReplyBufferPool.Buffer(OWN_BUFFER_BYTES);
    }
    return ownBuffer;
  }

  private void work(ReplyBufferPool.Buffer buffer, boolean shared) {
    boolean retired = false;
    try {
      enter();
      for (NbdRequest request = nextOrRetire(); request != null; request = nextOrRetire()) {
        new NbdReplyWriter(wire, Objects.requireNonNull(agreement), request, buffer).send();
      }
      retired = true;
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("an NBD reply was not sent");
    } finally {
      if (!retired) {
        close();
        retire();
      }
      if (shared) {
        buffers.giveBack(buffer);
      }
    }
  }

  /**
   * Returns the next queued request, or retires the calling worker and returns null. This is
   * atomic, so that no request is left waiting for an exiting worker.
   */
  private synchronized @Nullable NbdRequest nextOrRetire() {
    if (waiting.isEmpty()) {
      retire();
    }
    notifyAll();
    return waiting.poll();
  }

  private synchronized void retire() {
    leave();
    workers--;
    notifyAll();
  }

  private synchronized void awaitWorkers() throws InterruptedException {
    while (workers > 0) {
      wait();
    }
  }

  /** Registers the calling thread, so that {@link #close} interrupts it. */
  private synchronized void enter() throws ClosedChannelException {
    if (closed) {
      throw new ClosedChannelException();
    }
    threads.add(Thread.currentThread());
  }

  private synchronized void leave() {
    threads.remove(Thread.currentThread());
    Thread.interrupted();
  }

  /**
   * Closes the channel before it interrupts the workers, so that the client sees a disconnect
   * instead of read errors.
   */
  void close() {
    try {
      wire.channel().close();
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("an NBD connection did not close");
    }
    synchronized (this) {
      closed = true;
      threads.forEach(Thread::interrupt);
    }
  }
}
