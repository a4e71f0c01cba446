package io.sealift.blocks.transfer;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Connects a sender and a receiver in memory. Each frame passes an attacker. A read fails as soon
 * as no byte can arrive any more, so no test waits for a timeout. Thread-safe.
 */
final class MemoryLink {
  /** Gets each frame of one direction, and returns the frames that arrive in its place. */
  @FunctionalInterface
  interface Attacker {
    Attacker NONE = (number, frame) -> List.of(frame);

    List<byte[]> pass(int number, byte[] frame);
  }

  final End sender;
  final End receiver;

  MemoryLink(Attacker ofAnswers, Attacker ofRequests) {
    sender = new End(ofAnswers);
    receiver = new End(ofRequests);
  }

  /** One side's wire. */
  final class End implements SealedChannel.ByteTransport, AutoCloseable {
    private final Attacker attacker;
    private final List<byte[]> sent = new ArrayList<>();
    private final Deque<Byte> arrived = new ArrayDeque<>();
    private int awaitedBytes;
    private boolean isClosed;

    End(Attacker attacker) {
      this.attacker = attacker;
    }

    private End other() {
      return equals(sender) ? receiver : sender;
    }

    /** The frames that this side has written. */
    List<byte[]> sent() {
      synchronized (MemoryLink.this) {
        return List.copyOf(sent);
      }
    }

    @Override
    public void write(ByteBuffer frame) {
      byte[] bytes = new byte[frame.position()];
      frame.get(0, bytes);
      synchronized (MemoryLink.this) {
        for (byte[] passed : attacker.pass(sent.size(), bytes.clone())) {
          for (byte each : passed) {
            other().arrived.add(each);
          }
        }
        sent.add(bytes);
        MemoryLink.this.notifyAll();
      }
    }

    @Override
    public void read(byte[] into, int length, StopSignal stop) throws FailureException {
      synchronized (MemoryLink.this) {
        awaitedBytes = length;
        try {
          while (isStarved()) {
            if (other().isClosed || other().isStarved()) {
              throw new FailureException(FailureCode.SOURCE_UNREACHABLE, "nothing arrives");
            }
            MemoryLink.this.wait();
          }
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new FailureException(FailureCode.CANCELLED, "interrupted", e);
        } finally {
          awaitedBytes = 0;
        }
        for (int i = 0; i < length; i++) {
          into[i] = arrived.remove();
        }
      }
    }

    private boolean isStarved() {
      return arrived.size() < awaitedBytes;
    }

    @Override
    public boolean hasInput() {
      synchronized (MemoryLink.this) {
        return !arrived.isEmpty();
      }
    }

    @Override
    public void close() {
      synchronized (MemoryLink.this) {
        isClosed = true;
        MemoryLink.this.notifyAll();
      }
    }
  }
}
