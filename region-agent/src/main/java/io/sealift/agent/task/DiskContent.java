package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.importexport.BucketFiles;
import io.sealift.agent.importexport.BucketFiles.OpenFile;
import io.sealift.agent.importexport.FileRefusedException;
import io.sealift.agent.importexport.ImportExportDirectory;
import io.sealift.agent.importexport.Scratch.ScratchFile;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.disk.FileDisk;
import io.sealift.disk.image.ConversionException;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.image.ImageInspector;
import io.sealift.disk.image.ImageRefusedException;
import io.sealift.disk.image.InspectedImage;
import io.sealift.disk.image.QemuImg;
import io.sealift.protocol.FoundFile;
import io.sealift.schedule.Interrupts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * The plain bytes of a disk file that was inspected earlier.
 *
 * <p>A file that is not raw may change while it is read. So it is copied first, and the copy is
 * inspected again and converted.
 */
record DiskContent(FoundFile found, FileChannel bytes, ScratchFile converted)
    implements FileDisk.Bytes, AutoCloseable {
  private static final long PIECE_BYTES = 4L << 20;

  static DiskContent open(
      ImportExportDirectory exchange, OpenFile file, FoundFile found, AttemptContext context)
      throws IOException, FailureException, FileRefusedException {
    if (!file.version().equals(found.version())) {
      throw changed();
    }
    ImageFormat format =
        ImageFormat.named(found.file().format())
            .orElseThrow(
                () -> new FailureException(FailureCode.UNSUPPORTED, "no such image format"));
    ScratchFile raw = exchange.scratch().file(context.attempt() + ".raw");
    if (format == ImageFormat.RAW) {
      return new DiskContent(found, file.channel(), raw);
    }
    QemuImg converter = exchange.requireConverter();
    try (ScratchFile copy = exchange.scratch().file(context.attempt() + ".copy")) {
      copy(file.channel(), copy, context);
      InspectedImage image = inspect(copy, format, found);
      converter.convert(image, ImageFormat.RAW, raw.path(), context::check);
      return new DiskContent(found, raw.open(), raw);
    } catch (ConversionException e) {
      throw new FailureException(FailureCode.FILE_REFUSED, String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      throw Interrupts.agentStopping(e);
    }
  }

  private static void copy(FileChannel from, ScratchFile to, AttemptContext context)
      throws IOException, FailureException {
    try (FileChannel target = to.open()) {
      long size = from.size();
      for (long done = 0; done < size; ) {
        context.check();
        long moved = from.transferTo(done, Math.min(PIECE_BYTES, size - done), target);
        if (moved <= 0) {
          return; // The file became shorter; the inspection of the copy detects that.
        }
        done += moved;
      }
    }
  }

  private static InspectedImage inspect(ScratchFile copy, ImageFormat format, FoundFile found)
      throws IOException, FailureException {
    try {
      InspectedImage image = new ImageInspector().inspect(copy.path(), format);
      if (image.sizeBytes() != found.contentBytes()) {
        throw changed();
      }
      return image;
    } catch (ImageRefusedException e) {
      throw new FailureException(FailureCode.FILE_REFUSED, String.valueOf(e.getMessage()), e);
    }
  }

  private static FailureException changed() {
    return new FailureException(
        FailureCode.FILE_REFUSED, "the file was changed since it was inspected");
  }

  @Override
  public long sizeBytes() {
    return found.contentBytes();
  }

  @Override
  public void read(long position, byte[] into, int offset, int length) throws FailureException {
    ByteBuffer target = ByteBuffer.wrap(into, offset, length);
    try {
      while (target.hasRemaining()) {
        if (bytes.read(target, position + length - target.remaining()) < 0) {
          throw changed();
        }
      }
    } catch (IOException e) {
      throw StoreException.of("read a file of the exchange directory", e);
    }
  }

  /** Fails if the file was modified while it was read. */
  void requireSame(BucketFiles directory)
      throws IOException, FileRefusedException, FailureException {
    try (OpenFile now = directory.open(found.file())) {
      if (!now.version().equals(found.version())) {
        throw changed();
      }
    }
  }

  @Override
  public void close() throws IOException {
    bytes.close();
    converted.close();
  }
}
