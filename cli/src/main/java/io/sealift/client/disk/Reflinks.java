package io.sealift.client.disk;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.client.layout.ExportFileLayout;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.model.FailureException;
import io.sealift.runtime.libc.ErrnoException;
import io.sealift.runtime.libc.Libc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a new file share the storage of an older qcow2 file, as {@code cp --reflink} does. A later
 * write to one file never changes the other. Needs Linux, and a file system such as XFS or btrfs.
 */
public final class Reflinks {
  private static final Logger LOGGER = LoggerFactory.getLogger(Reflinks.class);

  // O_WRONLY from asm-generic/fcntl.h, and FICLONERANGE from linux/fs.h.
  private static final int WRITE_ONLY = 1;
  private static final long CLONE_RANGE = 0x4020940d;

  private Reflinks() {}

  /**
   * Fills the data blocks of {@code target} with the older disk's bytes at the same disk offsets.
   * The caller must then verify each block, and overwrite the wrong ones. Both files are opened by
   * name, so no other user may be able to write their directory.
   *
   * @return false if the older file or the file system does not allow it; some blocks may be filled
   */
  public static boolean cloneBlocks(
      Path base, Path target, ExportFileLayout layout, List<BlockSet> blocks) {
    if (!Libc.IS_LINUX || !Files.isRegularFile(base) || SparseFileExtents.isSmall(base)) {
      return false;
    }
    try (DiskFile file = DiskFile.open(base, Files.size(base));
        Descriptor sourceDescriptor = new Descriptor(Libc.call("open", base, Libc.CLOSE_ON_EXEC));
        Descriptor targetDescriptor =
            new Descriptor(Libc.call("open", target, WRITE_ONLY | Libc.CLOSE_ON_EXEC))) {
      if (!(Qcow2ClusterReader.of(file) instanceof Qcow2ClusterReader clusters)) {
        return false;
      }
      boolean hasCloned = false;
      for (BlockSet segment : blocks) {
        for (int block : segment.numbers()) {
          long position = segment.geometry().blockOffset(segment.segment(), block);
          int length = segment.length(block);
          OptionalLong sourceOffset = clusters.filePosition(position, length);
          // The kernel refuses an unaligned range, which the last block of a disk can be.
          if (sourceOffset.isPresent() && length % Qcow2Layout.CLUSTER_BYTES == 0) {
            long[] range = {
              sourceDescriptor.number(),
              sourceOffset.getAsLong(),
              length,
              layout.filePosition(position)
            };
            Libc.call("ioctl", targetDescriptor.number(), CLONE_RANGE, range);
            hasCloned = true;
          }
        }
      }
      return hasCloned;
    } catch (IOException | FailureException | ErrnoException | LinkageError e) {
      LOGGER.atDebug().addKeyValue("reason", e.toString()).log("no reflinks, writing all blocks");
      return false;
    }
  }

  private record Descriptor(int number) implements AutoCloseable {
    @Override
    public void close() {
      Libc.call("close", number);
    }
  }
}
