package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.importexport.ExportedFile;
import io.sealift.agent.importexport.FileRefusedException;
import io.sealift.agent.importexport.ImportExportDirectory;
import io.sealift.agent.importexport.Scratch.ScratchFile;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.image.InspectedImage;
import io.sealift.disk.image.QemuImg;
import io.sealift.disk.layout.DiskLayout;
import io.sealift.disk.layout.Qcow2Layout;
import io.sealift.protocol.ExportPlan;
import io.sealift.protocol.ReportMessage.FilesWritten;
import io.sealift.protocol.TaskMessage;
import io.sealift.schedule.Interrupts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Decrypts an image's disks and writes them into the exchange directory, one file per disk. */
public record WriteFiles(CommittedSnapshots snapshots, Optional<ImportExportDirectory> directory)
    implements Task<TaskMessage.WriteFiles> {
  private static final int PIECE_BYTES = 1 << 20;

  @Override
  public FilesWritten run(AttemptContext context, TaskMessage.WriteFiles task)
      throws FailureException {
    ImportExportDirectory exchange = ImportExportDirectory.require(directory);
    ExportPlan plan = task.export();
    ImageFormat format =
        ImageFormat.named(plan.format())
            .orElseThrow(
                () -> new FailureException(FailureCode.UNSUPPORTED, "no such image format"));
    List<String> names = new ArrayList<>();
    long plainBytes = 0;
    for (int disk = 0; disk < plan.snapshots().size(); disk++) {
      String name = plan.fileName(disk);
      String mark = context.attempt().value();
      try (Disk opened = snapshots.disk(plan.snapshots().get(disk));
          ExportedFile file = exchange.create(plan.account(), plan.bucket(), name, mark)) {
        plainBytes =
            switch (format) {
              case RAW ->
                  direct(
                      context,
                      opened,
                      new DiskLayout.Raw(opened.geometry().sizeBytes()),
                      file,
                      plainBytes);
              case QCOW2 -> direct(context, opened, qcow2(context, opened), file, plainBytes);
              default -> converted(context, exchange, opened, format, file, plainBytes);
            };
        names.add(name);
      } catch (FileRefusedException e) {
        throw new FailureException(FailureCode.FILE_REFUSED, String.valueOf(e.getMessage()), e);
      } catch (IOException e) {
        throw cannotWrite(e);
      }
    }
    return new FilesWritten(context.head(), context.attempt(), context.agentId(), names);
  }

  private static DiskLayout qcow2(AttemptContext context, Disk disk) throws FailureException {
    List<Blocks> map = new ArrayList<>();
    for (int segment = 0; segment < disk.geometry().segmentCount(); segment++) {
      context.check();
      map.add(disk.dataBlocks(segment));
    }
    return new Qcow2Layout(disk.geometry().sizeBytes(), map);
  }

  private static long direct(
      AttemptContext context, Disk disk, DiskLayout layout, ExportedFile file, long before)
      throws FailureException, IOException {
    layout.writeHead(file::write);
    long done =
        write(
            context,
            disk,
            (bytes, at) -> file.write(bytes, layout.filePosition(at)),
            WriteFiles::cannotWrite,
            before);
    file.complete(layout.sizeBytes());
    return done;
  }

  private long converted(
      AttemptContext context,
      ImportExportDirectory exchange,
      Disk opened,
      ImageFormat format,
      ExportedFile file,
      long before)
      throws FailureException, FileRefusedException {
    QemuImg converter = exchange.requireConverter();
    long sizeBytes = opened.geometry().sizeBytes();
    try (ScratchFile raw = exchange.scratch().file(context.attempt() + ".raw");
        ScratchFile converted = exchange.scratch().file(context.attempt() + ".converted")) {
      long done = before;
      try (FileChannel channel = raw.open()) {
        DiskLayout.Sink<IOException> sink =
            (bytes, position) -> {
              long at = position;
              while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
              }
            };
        done = write(context, opened, sink, WriteFiles::cannotConvert, before);
        if (channel.size() < sizeBytes) {
          sink.write(ByteBuffer.allocate(1), sizeBytes - 1);
        }
      }
      converter.convert(InspectedImage.raw(raw.path()), format, converted.path(), context::check);
      try (FileChannel result = converted.open()) {
        file.complete(move(context, result, file));
      } catch (IOException e) {
        throw cannotWrite(e);
      }
      return done;
    } catch (IOException e) {
      throw cannotConvert(e);
    } catch (InterruptedException e) {
      throw Interrupts.agentStopping(e);
    }
  }

  private static long move(AttemptContext context, FileChannel from, ExportedFile to)
      throws IOException, FailureException {
    ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    long done = 0;
    while (from.read(piece.clear(), done) > 0) {
      context.check();
      int length = piece.flip().remaining();
      to.write(piece, done);
      done += length;
    }
    return done;
  }

  /** Returns how many bytes of data the task has written so far. */
  private static long write(
      AttemptContext context,
      Disk disk,
      DiskLayout.Sink<IOException> sink,
      Function<IOException, StoreException> failure,
      long before)
      throws FailureException {
    AtomicLong done = new AtomicLong(before);
    for (int segment = 0; segment < disk.geometry().segmentCount(); segment++) {
      Blocks blocks = disk.dataBlocks(segment);
      disk.copy(
          blocks,
          (block, plain, length) -> {
            try {
              sink.write(
                  ByteBuffer.wrap(plain, 0, length),
                  disk.geometry().blockOffset(blocks.segment(), block));
            } catch (IOException e) {
              throw failure.apply(e);
            }
            context.done(done.addAndGet(length));
          },
          context);
    }
    return done.get();
  }

  private static StoreException cannotWrite(IOException cause) {
    return StoreException.of("write a file of the exchange directory", "this directory", cause);
  }

  /** Disks are converted in the store. */
  private static StoreException cannotConvert(IOException cause) {
    return StoreException.of("convert a disk", cause);
  }
}
