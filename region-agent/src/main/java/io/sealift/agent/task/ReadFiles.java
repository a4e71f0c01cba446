package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.importexport.BucketFiles.OpenFile;
import io.sealift.agent.importexport.FileRefusedException;
import io.sealift.agent.importexport.ImportExportDirectory;
import io.sealift.agent.snapshot.SealingWriter;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.AttemptFile;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.disk.FileDisk;
import io.sealift.protocol.ImportedDisk;
import io.sealift.protocol.ReadDisk;
import io.sealift.protocol.ReportMessage.FilesRead;
import io.sealift.protocol.ReportMessage.SegmentSealed;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.TaskMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the disks of an import from the exchange directory, and seals every segment that holds
 * data. Each segment is reported as soon as it is durable. The final result contains only their
 * number.
 */
public record ReadFiles(
    UnfinishedSnapshots unfinished,
    Optional<ImportExportDirectory> directory,
    AttemptMetrics metrics)
    implements Task<TaskMessage.ReadFiles> {

  @Override
  public FilesRead run(AttemptContext context, TaskMessage.ReadFiles task)
      throws FailureException, ReportFailedException {
    ImportExportDirectory exchange = ImportExportDirectory.require(directory);
    List<ReadDisk> read = new ArrayList<>();
    long before = 0;
    for (ImportedDisk disk : task.disks()) {
      context.check();
      try (OpenFile file = exchange.files().open(disk.source().file());
          DiskContent content = DiskContent.open(exchange, file, disk.source(), context)) {
        read.add(new ReadDisk(disk.plan().snapshotId(), seal(context, disk, content, before)));
        content.requireSame(exchange.files());
      } catch (FileRefusedException e) {
        throw new FailureException(FailureCode.FILE_REFUSED, String.valueOf(e.getMessage()), e);
      } catch (IOException e) {
        throw StoreException.of("read a file of the exchange directory", e);
      }
      before += disk.plan().geometry().sizeBytes();
    }
    return new FilesRead(context.head(), context.attempt(), context.agentId(), read);
  }

  /** Returns the number of segments that hold data. */
  private int seal(AttemptContext context, ImportedDisk imported, DiskContent content, long before)
      throws FailureException, ReportFailedException {
    SnapshotGeometry geometry = imported.plan().geometry();
    int sealed = 0;
    try (Disk disk = new FileDisk(content, geometry);
        UnfinishedSnapshot target = unfinished.open(imported.prepared(), geometry)) {
      for (int segment = 0; segment < geometry.segmentCount(); segment++) {
        context.check();
        Blocks blocks = disk.dataBlocks(segment);
        if (!blocks.isEmpty()) {
          SegmentReceipt receipt = seal(context, disk, blocks, target);
          context.publish(
              new SegmentSealed(
                  context.head(),
                  context.attempt(),
                  context.agentId(),
                  imported.plan().snapshotId(),
                  receipt));
          metrics.imported(receipt, geometry);
          sealed++;
        }
        context.done(before + geometry.segmentOffset(segment) + geometry.segmentLength(segment));
      }
    }
    return sealed;
  }

  private static SegmentReceipt seal(
      AttemptContext context, Disk disk, Blocks blocks, UnfinishedSnapshot target)
      throws FailureException {
    try (AttemptFile file = target.create(blocks.segment(), context.attempt(), context);
        SealingWriter writer = target.writer(blocks, file, StageTimer.unreported())) {
      disk.copy(
          blocks,
          (block, plain, length) -> {
            context.rateLimiter().acquire(length, context);
            writer.write(block, plain, length);
          },
          context);
      SegmentReceipt receipt = writer.finish(context.attempt());
      context.check();
      file.complete();
      return receipt;
    }
  }
}
