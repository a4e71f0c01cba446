package io.sealift.cli.disk;

import io.sealift.agent.snapshot.PackedBlock;
import io.sealift.delta.PageIndex;
import io.sealift.delta.Pages;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Finds pages at any place in the file that an export replaces. Thread-safe. */
final class OlderFile {
  private static final int READ_BYTES = 128 * Pages.BYTES;

  private final DiskFile file;
  private final Pages pages;
  private @Nullable PageIndex index;

  OlderFile(DiskFile file, Pages pages) {
    this.file = file;
    this.pages = pages;
  }

  /**
   * Returns the number of a probably equal page for each fingerprint, or {@link PackedBlock#NONE}.
   * The first call reads the whole file.
   */
  long[] find(long[] fingerprints) throws IOException {
    PageIndex filled = index();
    return Arrays.stream(fingerprints)
        .map(wanted -> wanted == Pages.ZERO ? PackedBlock.NONE : filled.find(wanted))
        .toArray();
  }

  /** Copies found pages to their places in a block. The caller must prove the result. */
  void copy(long[] places, byte[] block) throws IOException {
    for (int page = 0; page < places.length; page++) {
      if (places[page] != PackedBlock.NONE) {
        read(places[page] * Pages.BYTES, block, page * Pages.BYTES, Pages.BYTES);
      }
    }
  }

  private synchronized PageIndex index() throws IOException {
    if (index != null) {
      return index;
    }
    long count = 0;
    for (long at = next(0); at < file.sizeBytes(); at = next(at + READ_BYTES)) {
      count += READ_BYTES / Pages.BYTES;
    }
    long room = Runtime.getRuntime().maxMemory() / 2 / PageIndex.BYTES_PER_PAGE;
    PageIndex filled = new PageIndex(Math.min(count, room));
    byte[] bytes = new byte[READ_BYTES];
    for (long at = next(0); at < file.sizeBytes() && !filled.isFull(); at = next(at + READ_BYTES)) {
      long[] some = pages.fingerprints(bytes, read(at, bytes, 0, READ_BYTES));
      for (int page = 0; page < some.length; page++) {
        filled.add(some[page], at / Pages.BYTES + page);
      }
    }
    index = filled;
    return filled;
  }

  /** Returns the start of the next page with data, or the file's size. */
  private long next(long position) {
    long data = file.nextData(position);
    return data < file.sizeBytes() ? data - data % Pages.BYTES : data;
  }

  private int read(long position, byte[] target, int offset, int most) throws IOException {
    int length = (int) Math.min(most, file.sizeBytes() - position);
    try {
      file.read(position, target, offset, length);
      return length;
    } catch (LocalFileException e) {
      return 0; // These pages are received.
    }
  }
}
