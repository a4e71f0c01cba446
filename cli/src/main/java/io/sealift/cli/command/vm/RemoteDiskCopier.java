package io.sealift.cli.command.vm;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.format.Qcow2FileWriter;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.nbd.SingleClientNbdServer;
import io.sealift.client.remote.RemoteDisk;
import io.sealift.client.transfer.TransferProgress;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Copies a region's disk into a local file by serving it to {@code qemu-img} over NBD. Tracks the
 * progress, and keeps the first read error for the error message. Thread-safe.
 */
final class RemoteDiskCopier implements FileDisk.SparseFile {
  private final RemoteDisk disk;
  private final AtomicLong readBytes = new AtomicLong();
  private final AtomicReference<@Nullable FailureException> failure = new AtomicReference<>();

  RemoteDiskCopier(RemoteDisk disk) {
    this.disk = disk;
  }

  void writeTo(Qcow2FileWriter writer, TransferProgress progress)
      throws IOException, InterruptedException, FailureException {
    long total = dataBytes();
    try (SingleClientNbdServer server = new SingleClientNbdServer(this)) {
      try {
        writer.copy(
            new NbdAddress("", server.socket()),
            sizeBytes(),
            () -> progress.report(Math.min(total, readBytes.get()), total));
      } catch (IOException e) {
        FailureException readFailure = failure.get();
        if (readFailure != null && readFailure.code() != FailureCode.CANCELLED) {
          throw readFailure;
        }
        throw e;
      }
    }
    progress.report(total, total);
  }

  private long dataBytes() {
    long bytes = 0;
    for (long start = nextData(0); start < sizeBytes(); start = nextData(endOfData(start))) {
      bytes += endOfData(start) - start;
    }
    return bytes;
  }

  @Override
  public long sizeBytes() {
    return disk.sizeBytes();
  }

  @Override
  public void read(long position, byte[] buffer, int offset, int length) throws FailureException {
    try {
      disk.read(position, buffer, offset, length);
      readBytes.addAndGet(length);
    } catch (FailureException e) {
      failure.compareAndSet(null, e);
      throw e;
    }
  }

  @Override
  public long nextData(long position) {
    return disk.nextData(position);
  }

  @Override
  public long endOfData(long position) {
    return disk.endOfData(position);
  }
}
