package io.sealift.client.disk;

import io.sealift.client.format.ImageInspector;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.nbd.NbdClient;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A source disk that is read from an NBD server, such as a libvirt backup job. It never reconnects,
 * because a new connection could see a later state of the disk. Thread-safe.
 */
public final class NbdSourceDisk implements LocalDisk {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The delay before checking, after the last read, that the NBD export still exists. When libvirt
   * aborts a backup job, its export briefly serves the live disk before it closes.
   */
  private static final Duration ABORT_DELAY = Duration.ofSeconds(1);

  private static final int MAX_READ_BYTES = 1 << 20;

  /** The alignment of reads, because some servers accept only whole sectors. */
  private static final int SECTOR_BYTES = 4 << 10;

  private static final int MIN_GRANULE_BYTES = 64 << 10;
  private static final int MAX_GRANULES = 1 << 22;

  private final NbdAddress address;
  private final SocketChannel channel;

  /**
   * Runs all socket I/O, because interrupting a caller's thread during I/O would close the channel.
   */
  private final ExecutorService ioExecutor =
      Executors.newSingleThreadExecutor(task -> new Thread(task, "nbd-client"));

  private final NbdClient client;
  private final long granuleBytes;
  private final BitSet dataGranules = new BitSet();
  private final byte[] buffer = new byte[MAX_READ_BYTES];
  private final Lock bufferLock = new ReentrantLock();

  /** The first I/O failure, if any. All later calls fail with the same error. */
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  /**
   * Connects to the NBD server, and queries which ranges of the disk are holes.
   *
   * @throws ImageRefusedException if the export is writable or too large
   */
  public NbdSourceDisk(NbdAddress address)
      throws IOException, InterruptedException, ImageRefusedException {
    this.address = address;
    this.channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      client = runOnIoThread(this::connect, HANDSHAKE_TIMEOUT);
      if (!client.isReadOnly()) {
        throw new ImageRefusedException(
            "the export is writable, so it may change; use a backup job or a read-only snapshot");
      }
      ImageInspector.requireSize(sizeBytes());
      granuleBytes = Math.max(MIN_GRANULE_BYTES, Long.highestOneBit(sizeBytes() / MAX_GRANULES));
      for (long mappedBytes = 0; mappedBytes < sizeBytes(); ) {
        long position = mappedBytes;
        mappedBytes = runOnIoThread(() -> client.findData(position, this::markData), TIMEOUT);
      }
    } catch (IOException | InterruptedException | ImageRefusedException e) {
      ioExecutor.shutdownNow();
      channel.close();
      throw e;
    }
  }

  private NbdClient connect() throws IOException {
    try (SymlinkSafeFile socket = SymlinkSafeFile.of(address.socket())) {
      channel.connect(UnixDomainSocketAddress.of(socket.path()));
    } catch (IOException e) {
      throw new IOException(
          Directories.reason(e) + "; check the socket, and that its server runs", e);
    }
    return NbdClient.open(channel, address.export());
  }

  private void markData(long start, long end) {
    dataGranules.set((int) (start / granuleBytes), (int) ((end - 1) / granuleBytes) + 1);
  }

  private <T> T runOnIoThread(Callable<T> task, Duration timeout)
      throws LocalFileException, InterruptedException {
    Future<T> result =
        ioExecutor.submit(() -> {
          try {
            return task.call();
          } catch (IOException e) {
            throw fail(e);
          }
        });
    try {
      return result.get(timeout.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw fail(new IOException(e.getCause()));
    } catch (TimeoutException e) {
      throw fail(new IOException("no answer within %d s".formatted(timeout.toSeconds()), e));
    }
  }

  private LocalFileException fail(IOException cause) {
    IOException firstFailure =
        Objects.requireNonNullElse(failure.compareAndExchange(null, cause), cause);
    try {
      channel.close();
    } catch (IOException e) {
      firstFailure.addSuppressed(e);
    }
    String reason =
        String.valueOf(firstFailure.getMessage())
            .replaceFirst("^(Broken pipe|Connection reset.*)", "the connection was closed");
    return new LocalFileException("cannot read %s: %s".formatted(address, reason), firstFailure);
  }

  @Override
  public String displayName() {
    return address.toString();
  }

  @Override
  public long sizeBytes() {
    return client.sizeBytes();
  }

  @Override
  public long nextData(long position) {
    int granule = dataGranules.nextSetBit((int) (position / granuleBytes));
    return granule < 0 ? Long.MAX_VALUE : Math.max(position, granule * granuleBytes);
  }

  @Override
  public long endOfData(long position) {
    return dataGranules.nextClearBit((int) (position / granuleBytes)) * granuleBytes;
  }

  @Override
  public void read(long position, byte[] target, int offset, int length) throws FailureException {
    try {
      read(ByteBuffer.wrap(target, offset, length), position);
    } catch (LocalFileException e) {
      throw e.asFailure();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FailureException(FailureCode.CANCELLED, "the transfer was interrupted", e);
    }
  }

  private void read(ByteBuffer target, long position)
      throws LocalFileException, InterruptedException {
    Objects.checkFromIndexSize(position, target.remaining(), sizeBytes());
    long end = position + target.remaining();
    long sectorsEnd = Math.min(sizeBytes(), end + Math.floorMod(-end, SECTOR_BYTES));
    bufferLock.lockInterruptibly();
    try {
      while (target.hasRemaining()) {
        int leadingBytes = Math.floorMod(end - target.remaining(), SECTOR_BYTES);
        long start = end - target.remaining() - leadingBytes;
        int length = (int) Math.min(MAX_READ_BYTES, sectorsEnd - start);
        byte[] sectors =
            runOnIoThread(
                () -> {
                  client.read(start, buffer, length);
                  return buffer;
                },
                TIMEOUT);
        target.put(sectors, leadingBytes, Math.min(target.remaining(), length - leadingBytes));
      }
    } finally {
      bufferLock.unlock();
    }
  }

  /**
   * Reads one byte to check that the original NBD connection is still alive. The export is
   * read-only, so the disk counts as unchanged for as long as that connection lasts.
   */
  @Override
  public void requireIntact() throws IOException, InterruptedException {
    read(ByteBuffer.allocate(1), 0);
  }

  @Override
  public void requireIntactAtEnd() throws IOException, InterruptedException {
    Thread.sleep(ABORT_DELAY.toMillis());
    requireIntact();
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      Future<?> _ =
          ioExecutor.submit(() -> {
            client.disconnect();
            return client;
          });
      ioExecutor.shutdown();
      ioExecutor.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
