package io.sealift.agent.snapshot;

import io.sealift.agent.store.StoredFile;
import io.sealift.net.http.ByteRange;

/**
 * One of a segment's files, opened to send a range of it. A request names ranges as if the base
 * file followed the overlay.
 *
 * @param start the offset that the file's first byte has in a request
 */
public record SegmentPart(StoredFile file, long start) {
  /** The offset after the file's last byte. */
  public long end() {
    return start + file.lengthBytes();
  }

  /** Returns where a requested range is in the file. */
  public ByteRange inFile(ByteRange range) {
    return new ByteRange(range.first() - start, range.end() - start);
  }
}
