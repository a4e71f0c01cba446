package io.sealift.client.follow;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.disk.Qcow2ClusterReader;
import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.layout.ExportFileLayout;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.client.volume.DiskInspection;
import io.sealift.client.volume.NonDiskMedium;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * One downloaded disk in the cache of {@code image follow}.
 *
 * @param qcow2 a file that Sealift has written; it may be sparse
 * @param sizeBytes the exact size of the disk; the qcow2 file rounds it up to whole sectors
 */
record CachedDisk(Path qcow2, long sizeBytes) {

  /** Returns the kind of file, if the bytes are no hard disk. */
  Optional<NonDiskMedium> nonDiskMedium() throws IOException {
    try (DiskFile file = DiskFile.open(qcow2, Files.size(qcow2))) {
      return new DiskInspection(BoundedImageReader.of(Qcow2ClusterReader.of(file))).nonDiskMedium();
    } catch (FailureException | ImageRefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Writes the disk's bytes sparsely into a new or empty file, which is not synced. */
  void writeRaw(Path target) throws IOException {
    write(target, dataBlocks -> new ExportFileLayout.Raw(sizeBytes));
  }

  /** Writes qcow2 without holes into a new or empty file, which is not synced. */
  void writeQcow2(Path target) throws IOException {
    write(target, dataBlocks -> new Qcow2Layout(sizeBytes, dataBlocks));
  }

  private void write(Path target, Function<List<BlockSet>, ExportFileLayout> layoutOf)
      throws IOException {
    try (DiskFile file = DiskFile.open(qcow2, Files.size(qcow2));
        RandomAccessFile output = new RandomAccessFile(target.toFile(), "rw")) {
      FileDisk disk = new FileDisk(Qcow2ClusterReader.of(file), SnapshotGeometry.ofSize(sizeBytes));
      List<BlockSet> dataBlocks =
          IntStream.range(0, disk.geometry().segmentCount())
              .mapToObj(disk::writtenBlocks)
              .filter(blocks -> !blocks.isEmpty())
              .toList();
      ExportFileLayout layout = layoutOf.apply(dataBlocks);
      output.setLength(layout.sizeBytes());
      layout.writeMetadata((bytes, position) -> {
        output.seek(position);
        output.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
      });
      byte[] bytes = new byte[disk.geometry().blockSizeBytes()];
      for (BlockSet blocks : dataBlocks) {
        for (int block : blocks.numbers()) {
          output.seek(layout.filePosition(disk.geometry().blockOffset(blocks.segment(), block)));
          output.write(bytes, 0, disk.read(blocks.segment(), block, bytes));
        }
      }
    } catch (FailureException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
