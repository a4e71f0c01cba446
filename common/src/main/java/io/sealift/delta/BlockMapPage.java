package io.sealift.delta;

import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.StopSignal;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.protocol.MessageFormatException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Names the blocks with data in consecutive segments of a disk. With it, an export knows the layout
 * of its file before the first block arrives.
 *
 * @param bitmaps a {@link Blocks#bitmap} for each segment, or an empty text if it has no data
 */
public record BlockMapPage(List<String> bitmaps) {
  /** The segments of a page, unless the disk ends earlier. */
  public static final int SEGMENTS = 128;

  public BlockMapPage {
    bitmaps = List.copyOf(bitmaps);
  }

  /** Returns the first segments of the pages that contain these segments. */
  public static Set<Integer> containing(Collection<Integer> segments) {
    Set<Integer> pages = new TreeSet<>();
    segments.forEach(segment -> pages.add(segment - segment % SEGMENTS));
    return pages;
  }

  /** Reads the page that starts at this segment. */
  public static BlockMapPage of(Disk disk, int first, StopSignal stop) throws FailureException {
    List<String> bitmaps = new ArrayList<>();
    for (int i = 0; i < length(disk.geometry(), first); i++) {
      stop.check();
      Blocks blocks = disk.dataBlocks(first + i);
      bitmaps.add(blocks.isEmpty() ? "" : blocks.bitmap());
    }
    return new BlockMapPage(bitmaps);
  }

  /** Returns the segments with data, for a page that starts at this segment. */
  public List<Blocks> blocks(SnapshotGeometry geometry, int first) throws MessageFormatException {
    if (bitmaps.size() != length(geometry, first)) {
      throw new MessageFormatException("each segment must have one bitmap");
    }
    List<Blocks> blocks = new ArrayList<>();
    for (int i = 0; i < bitmaps.size(); i++) {
      if (!bitmaps.get(i).isEmpty()) {
        blocks.add(Blocks.parse(geometry, first + i, bitmaps.get(i)));
      }
    }
    return blocks;
  }

  private static int length(SnapshotGeometry geometry, int first) {
    return Math.min(SEGMENTS, geometry.segmentCount() - first);
  }
}
