package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentSealer;
import io.sealift.agent.importexport.BucketFiles.OpenFile;
import io.sealift.agent.importexport.FileRefusedException;
import io.sealift.agent.importexport.ImportExportDirectory;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.store.AttemptFile;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.protocol.ImportedDisk;
import io.sealift.protocol.ReadDisk;
import io.sealift.protocol.ReportMessage.FilesRead;
import io.sealift.protocol.ReportMessage.SegmentSealed;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.TaskMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the disks of an import from the exchange directory, and seals every segment that holds
 * data. Each segment is reported as soon as it is durable. The final result contains only their
 * number.
 */
record ReadFiles(AttemptTools tools) {

  FilesRead run(AttemptContext context, TaskMessage.ReadFiles task)
      throws FailureException, ReportFailedException {
    ImportExportDirectory exchange = tools.requireExchange();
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

  private int seal(AttemptContext context, ImportedDisk disk, DiskContent content, long before)
      throws IOException, FailureException, ReportFailedException {
    SnapshotGeometry geometry = disk.plan().geometry();
    EncryptionContext keyContext =
        new EncryptionContext(tools.region(), disk.plan().snapshotId(), disk.prepared().sealId());
    int sealed = 0;
    try (DataKey dataKey = tools.kms().unwrap(disk.prepared().wrappedKey(), keyContext);
        BlockBuffers.Loan buffers = tools.buffers().borrow(geometry.blockSizeBytes())) {
      for (int number = 0; number < geometry.segmentCount(); number++) {
        Segment segment = new Segment(context, geometry, number, content, buffers);
        int first = segment.nextData(0);
        if (first < geometry.blocksIn(number)) {
          seal(context, disk, dataKey, segment, first);
          sealed++;
        }
        context.done(before + geometry.segmentOffset(number) + geometry.segmentLength(number));
      }
    }
    return sealed;
  }

  private void seal(
      AttemptContext context, ImportedDisk disk, DataKey dataKey, Segment segment, int first)
      throws IOException, FailureException, ReportFailedException {
    SealContext content = new SealContext(disk.prepared().sealId(), segment.geometry());
    // A new salt per attempt: two attempts at one segment never use the same nonce under the same
    // key.
    byte[] salt = tools.salt();
    BlockBuffers.Loan buffers = segment.buffers();
    try (AttemptFile file =
            tools.store().create(disk.plan().snapshotId(), segment.number(), context.attempt());
        SegmentSealer sealer = new SegmentSealer(dataKey, content, segment.number(), salt)) {
      int block = first;
      while (block < segment.geometry().blocksIn(segment.number())) {
        int length = segment.geometry().blockLength(segment.number(), block);
        long offset = sealer.nextOffset();
        sealer.seal(block, buffers.plain(), 0, length, buffers.cipher(), 0);
        file.write(ByteBuffer.wrap(buffers.cipher(), 0, length), offset);
        block = segment.nextData(block + 1);
      }
      file.write(ByteBuffer.wrap(sealer.finishHead()), 0);
      context.check();
      file.complete();
      SegmentReceipt receipt = sealer.receipt(context.attempt());
      context.publish(
          new SegmentSealed(
              context.head(),
              context.attempt(),
              context.agentId(),
              disk.plan().snapshotId(),
              receipt));
      tools.metrics().segments("sealed").increment();
      tools.metrics().bytes("sealed").increment((double) receipt.plainBytes());
    }
  }

  /** One segment of the file that is read. Confined to the attempt's thread. */
  private record Segment(
      AttemptContext context,
      SnapshotGeometry geometry,
      int number,
      DiskContent content,
      BlockBuffers.Loan buffers) {
    /**
     * Reads the next block that is not all zeros into the plain buffer.
     *
     * @return the block's index, or the number of blocks if all the rest is zero
     */
    int nextData(int from) throws IOException, FailureException {
      for (int block = from; block < geometry.blocksIn(number); block++) {
        context.check();
        int length = geometry.blockLength(number, block);
        context.rateLimiter().acquire(length, context);
        long position = geometry.segmentOffset(number) + (long) block * geometry.blockSizeBytes();
        content.read(position, buffers.plain(), length);
        if (!isZero(buffers.plain(), length)) {
          return block;
        }
      }
      return geometry.blocksIn(number);
    }

    // An array is all zeros if its first byte is zero and it equals itself shifted by one byte.
    private static boolean isZero(byte[] block, int length) {
      return block[0] == 0 && Arrays.mismatch(block, 0, length - 1, block, 1, length) < 0;
    }
  }
}
