package io.sealift.client.nbd;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * One disk, whose second mebibyte is a hole. The name of an export says what happens to reads after
 * the first mebibyte: {@code damaged}, {@code refused}, {@code defect} or {@code blocked}.
 * Thread-safe.
 */
final class TestExports implements NbdExports {
  static final int MIB = 1 << 20;
  final byte[] bytes;
  final Semaphore blocked = new Semaphore(0);
  final Semaphore closed = new Semaphore(0);

  /** Never changes the bytes, so tests may share them. */
  TestExports(byte[] bytes) {
    this.bytes = bytes;
  }

  static byte[] disk(int sizeBytes) {
    byte[] bytes = new byte[sizeBytes];
    new SplittableRandom(7).nextBytes(bytes);
    Arrays.fill(bytes, MIB, 2 * MIB, (byte) 0);
    return bytes;
  }

  @Override
  public List<String> names() {
    return List.of("m-1/0");
  }

  @Override
  public Export open(String name) throws FailureException {
    if (name.isEmpty()) {
      throw new FailureException(FailureCode.SOURCE_GONE, "no such image");
    }
    FileDisk.SparseFile disk =
        new FileDisk.SparseFile() {
          @Override
          public long sizeBytes() {
            return bytes.length;
          }

          @Override
          public long nextData(long position) {
            return position / MIB == 1 ? 2 * MIB : position;
          }

          @Override
          public long endOfData(long position) {
            return position < MIB ? MIB : Long.MAX_VALUE;
          }

          @Override
          public void read(long position, byte[] into, int offset, int length)
              throws FailureException {
            switch (position + length > MIB ? name : "") {
              case "damaged" -> throw new FailureException(FailureCode.SOURCE_CORRUPT, name);
              case "refused" -> throw new FailureException(FailureCode.TICKET_REFUSED, name);
              case "defect" -> throw new IllegalStateException(name);
              case "blocked" -> block();
              default -> System.arraycopy(bytes, (int) position, into, offset, length);
            }
          }
        };
    return new Export(disk, closed::release);
  }

  private void block() throws FailureException {
    try {
      blocked.release();
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      throw new FailureException(FailureCode.CANCELLED, "interrupted", e);
    }
  }
}
