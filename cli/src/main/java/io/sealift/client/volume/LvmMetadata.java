package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the linear logical volumes on a physical volume of LVM2, as installers create them. See
 * {@code lib/format_text/layout.h} of LVM2.
 *
 * @param volumes by their names
 * @param isComplete false if there are other volumes, such as thin or striped ones, or further
 *     physical volumes
 */
record LvmMetadata(Map<String, BoundedImageReader> volumes, boolean isComplete) {
  private static final int SECTOR_BYTES = PartitionTable.SECTOR_BYTES;
  private static final int MAX_TEXT_BYTES = 128 << 10;
  private static final int MAX_VOLUMES = 16;
  private static final Pattern VOLUME =
      Pattern.compile("(?m)^\\s{0,8}([\\w+.-]{1,128}) \\{\\s{1,8}id = ");
  private static final Pattern LINEAR_SEGMENT =
      Pattern.compile(
          "extent_count = (\\d{1,12})\\s{1,9}type = \"striped\"\\s{1,9}stripe_count ="
              + " 1\\s{1,9}stripes = \\[\\s{0,9}\"pv0\", (\\d{1,12})");

  static LvmMetadata read(BoundedImageReader physicalVolume)
      throws IOException, ImageRefusedException {
    String[] sections = readText(physicalVolume).split("logical_volumes \\{", 2);
    List<Long> firstSectors = numbers("pe_start", sections[0]);
    List<Long> extentSectors = numbers("extent_size", sections[0]);
    if (sections.length < 2 || firstSectors.size() != 1 || extentSectors.size() != 1) {
      return new LvmMetadata(Map.of(), false);
    }
    BoundedImageReader data =
        physicalVolume.slice(firstSectors.get(0) * SECTOR_BYTES, Long.MAX_VALUE);
    long extentBytes = extentSectors.get(0) * SECTOR_BYTES;
    Map<String, BoundedImageReader> volumes = new LinkedHashMap<>();
    List<MatchResult> starts = VOLUME.matcher(sections[1]).results().toList();
    for (int index = 0; index < Math.min(starts.size(), MAX_VOLUMES); index++) {
      String text =
          sections[1].substring(
              starts.get(index).end(),
              index + 1 < starts.size() ? starts.get(index + 1).start() : sections[1].length());
      List<BoundedImageReader> segments =
          LINEAR_SEGMENT
              .matcher(text)
              .results()
              .map(segment ->
                  data.slice(
                      Long.parseLong(segment.group(2)) * extentBytes,
                      Long.parseLong(segment.group(1)) * extentBytes))
              .toList();
      // A hidden volume is a part of another one, such as the data of a thin pool.
      if (text.contains("\"VISIBLE\"")
          && numbers("segment_count", text).equals(List.of((long) segments.size()))) {
        volumes.put(starts.get(index).group(1), BoundedImageReader.concatenate(segments));
      }
    }
    return new LvmMetadata(volumes, volumes.size() == starts.size());
  }

  /**
   * The label points to a header, which lists at byte 72 the first metadata area, after one data
   * area. That area is a ring after a sector with the offset and the size of the current text, at
   * byte 40.
   */
  private static String readText(BoundedImageReader physicalVolume)
      throws IOException, ImageRefusedException {
    long header =
        SECTOR_BYTES + (long) physicalVolume.readPadded(SECTOR_BYTES + 20L, Integer.BYTES).getInt();
    ByteBuffer location = physicalVolume.readPadded(header + 72, 16);
    BoundedImageReader area = physicalVolume.slice(location.getLong(0), location.getLong(8));
    ByteBuffer text = area.readPadded(40, 16);
    return BoundedImageReader.concatenate(
            List.of(
                area.slice(text.getLong(0), Long.MAX_VALUE),
                area.slice(SECTOR_BYTES, Long.MAX_VALUE)))
        .readText(0, Math.clamp(text.getLong(8), 0, MAX_TEXT_BYTES));
  }

  private static List<Long> numbers(String key, String text) {
    return Pattern.compile("\\b" + key + " = (\\d{1,12})")
        .matcher(text)
        .results()
        .map(match -> Long.parseLong(match.group(1)))
        .toList();
  }
}
