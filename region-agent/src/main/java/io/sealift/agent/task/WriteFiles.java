package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.importexport.ExportedFile;
import io.sealift.agent.importexport.FileRefusedException;
import io.sealift.agent.importexport.ImportExportDirectory;
import io.sealift.agent.importexport.Scratch.ScratchFile;
import io.sealift.agent.snapshot.OpenedSnapshot;
import io.sealift.agent.snapshot.StoredSegment;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.image.InspectedImage;
import io.sealift.disk.image.QemuImg;
import io.sealift.protocol.ExportPlan;
import io.sealift.protocol.ReportMessage.FilesWritten;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.TaskMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/** Decrypts an image's disks and writes them into the exchange directory, one file per disk. */
record WriteFiles(AttemptTools tools) {
  private static final int PIECE_BYTES = 1 << 20;

  private interface Sink {
    void write(ByteBuffer bytes, long position) throws IOException;
  }

  FilesWritten run(AttemptContext context, TaskMessage.WriteFiles task) throws FailureException {
    ImportExportDirectory exchange = tools.requireExchange();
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
      try (OpenedSnapshot opened = open(plan.snapshots().get(disk));
          ExportedFile file = exchange.create(plan.account(), plan.bucket(), name, mark)) {
        plainBytes =
            format == ImageFormat.RAW
                ? raw(context, opened, file, plainBytes)
                : converted(context, exchange, opened, format, file, plainBytes);
        names.add(name);
      } catch (FileRefusedException e) {
        throw new FailureException(FailureCode.FILE_REFUSED, String.valueOf(e.getMessage()), e);
      } catch (IOException e) {
        throw StoreException.of("write a file of the exchange directory", e);
      }
    }
    return new FilesWritten(
        context.head(), context.attempt(), context.agentId(), names, plainBytes);
  }

  private OpenedSnapshot open(SnapshotId snapshot) throws FailureException {
    try {
      return tools.snapshots().open(snapshot);
    } catch (FailureException e) {
      tools.snapshots().readFailed(snapshot, 0, e);
      throw e;
    }
  }

  private long raw(AttemptContext context, OpenedSnapshot opened, ExportedFile file, long before)
      throws FailureException, IOException {
    long done = write(context, opened, file::write, before);
    file.complete(opened.manifest().geometry().sizeBytes());
    return done;
  }

  private long converted(
      AttemptContext context,
      ImportExportDirectory exchange,
      OpenedSnapshot opened,
      ImageFormat format,
      ExportedFile file,
      long before)
      throws FailureException, FileRefusedException, IOException {
    QemuImg converter = exchange.requireConverter();
    long sizeBytes = opened.manifest().geometry().sizeBytes();
    try (ScratchFile raw = exchange.scratch().file(context.attempt() + ".raw");
        ScratchFile converted = exchange.scratch().file(context.attempt() + ".converted")) {
      long done = before;
      try (FileChannel channel = raw.open()) {
        Sink sink =
            (bytes, position) -> {
              long at = position;
              while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
              }
            };
        done = write(context, opened, sink, before);
        if (channel.size() < sizeBytes) {
          sink.write(ByteBuffer.allocate(1), sizeBytes - 1);
        }
      }
      converter.convert(InspectedImage.raw(raw.path()), format, converted.path(), context::check);
      try (FileChannel result = converted.open()) {
        file.complete(move(context, result, file));
      }
      return done;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FailureException(FailureCode.AGENT_STOPPING, "the agent stops", e);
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

  private long write(AttemptContext context, OpenedSnapshot opened, Sink sink, long before)
      throws FailureException, IOException {
    SnapshotGeometry geometry = opened.manifest().geometry();
    long done = before;
    for (SegmentReceipt receipt : opened.manifest().segments()) {
      try (StoredSegment segment = tools.snapshots().segment(opened, receipt);
          BlockBuffers.Loan buffers = tools.buffers().borrow(geometry.blockSizeBytes())) {
        for (int block = 0; block < segment.head().blockCount(); block++) {
          if (segment.head().isSealed(block)) {
            context.check();
            int length = segment.openBlock(block, buffers.cipher(), buffers.plain());
            sink.write(
                ByteBuffer.wrap(buffers.plain(), 0, length),
                geometry.segmentOffset(receipt.segment())
                    + (long) block * geometry.blockSizeBytes());
            done += length;
            context.done(done);
          }
        }
      } catch (StoreException e) {
        tools.snapshots().readFailed(opened.manifest().snapshotId(), receipt.segment(), e);
        throw e;
      }
    }
    return done;
  }
}
