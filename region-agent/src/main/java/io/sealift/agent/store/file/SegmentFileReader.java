package io.sealift.agent.store.file;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoredFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A segment file opened for reading. Safe for use by many threads. */
final class SegmentFileReader implements StoredFile {
  private static final Logger LOGGER = LoggerFactory.getLogger(SegmentFileReader.class);
  private final HungReadDetector.WatchedFile file;
  private final Path path;
  private final FileChannel channel;
  private final long lengthBytes;

  SegmentFileReader(HungReadDetector.WatchedFile file, Path path) throws IOException {
    this.file = file;
    this.path = path;
    this.channel = FileChannel.open(path, StandardOpenOption.READ);
    this.lengthBytes = channel.size();
  }

  @Override
  public long lengthBytes() {
    return lengthBytes;
  }

  @Override
  public void read(ByteBuffer target, long position) throws StoreException {
    long offset = position;
    try {
      while (target.hasRemaining()) {
        long readOffset = offset;
        int count = file.read(() -> channel.read(target, readOffset));
        if (count < 0) {
          throw new EOFException("the file ends at byte " + offset);
        }
        offset += count;
      }
    } catch (IOException e) {
      throw StoreException.ofSegment(file.name(), e);
    }
  }

  @Override
  public Optional<Path> localFile() {
    return Optional.of(path);
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      LOGGER
          .atDebug()
          .addKeyValue("file", path.getFileName())
          .setCause(e)
          .log("closing a read file failed");
    }
  }
}
