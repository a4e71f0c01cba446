package io.sealift.agent.pull;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.agent.transfer.BlockClient;
import io.sealift.net.http.ByteRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Keeps the received start of each block or patch window whose download was interrupted, so that
 * the next attempt continues at the same byte. Otherwise an outage would waste up to one window for
 * each connection.
 *
 * <p>The bytes are still encrypted, and are verified together with the rest. They stay only in
 * memory, and the garbage collector may drop them. Thread-safe.
 */
final class PartialReads {
  /**
   * A file at the source.
   *
   * @param path its URL path at the block port
   * @param version distinguishes the contents of a patch that the source has made again
   */
  record RemoteFile(String path, String version) {}

  private record Position(RemoteFile file, long offset) {}

  private final Map<Position, byte[]> partials;

  PartialReads(long maxBytes) {
    partials =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .softValues()
            .maximumWeight(maxBytes)
            .weigher((Position position, byte[] bytes) -> bytes.length)
            .build()
            .asMap();
  }

  /** Keeps the buffer's remaining bytes, which start at this offset of the file. */
  void put(RemoteFile file, long offset, ByteBuffer bytes) {
    // A file's head is never kept, because only the whole head tells the file's version.
    if (offset > 0 && bytes.hasRemaining()) {
      byte[] copy = new byte[bytes.remaining()];
      bytes.get(copy);
      partials.put(new Position(file, offset), copy);
    }
  }

  /**
   * Moves the kept bytes at this offset into the buffer. Each is returned only once, so a bad block
   * is then fetched whole.
   */
  void take(RemoteFile file, long offset, ByteBuffer target) {
    byte[] bytes = partials.remove(new Position(file, offset));
    if (bytes != null) {
      int count = Math.min(bytes.length, target.remaining());
      target.put(bytes, 0, count);
      put(file, offset + count, ByteBuffer.wrap(bytes, count, bytes.length - count));
    }
  }

  /**
   * Returns the needed ranges for one request. They start with {@code currentRange}, and end before
   * the next kept bytes after it.
   */
  List<ByteRange> rangesToRequest(
      RemoteFile file, List<ByteRange> neededRanges, ByteRange currentRange) {
    long end =
        partials.keySet().stream()
            .filter(
                position -> position.file().equals(file) && position.offset() >= currentRange.end())
            .mapToLong(Position::offset)
            .min()
            .orElse(Long.MAX_VALUE);
    return neededRanges.stream()
        .filter(range -> range.end() > currentRange.first() && range.first() < end)
        .map(range ->
            new ByteRange(
                Math.max(currentRange.first(), range.first()), Math.min(end, range.end())))
        .limit(BlockClient.RangeRequest.MAX_RANGES)
        .toList();
  }

  void clear() {
    partials.clear();
  }
}
