package io.sealift.coordinator.access;

import io.sealift.coordinator.state.Region;
import io.sealift.model.RegionId;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Remembers each region removal as an empty marker file. The files are independent of the journal,
 * so restoring an older backup does not bring a removed region back. Coordinators may share the
 * directory.
 */
public record RegionRemovalMarkers(Path directory) {
  private static final Pattern FILE_NAME = Pattern.compile("([a-z0-9-]+)\\.(\\d{1,10})");

  public List<Region> read() throws IOException {
    return Directories.list(directory).stream()
        .map(file -> FILE_NAME.matcher(String.valueOf(file.getFileName())))
        .filter(Matcher::matches)
        .map(matcher ->
            new Region(
                new RegionId(matcher.group(1)),
                Integer.parseInt(matcher.group(2)),
                Region.Status.REMOVED,
                Optional.empty()))
        .toList();
  }

  /**
   * Returns a record for each removal that has a marker file, followed by a default record for each
   * region in {@code configured}. A region can appear in both parts.
   */
  public List<Region> withConfigured(Set<RegionId> configured) throws IOException {
    return Stream.concat(read().stream(), configured.stream().sorted().map(Region::configured))
        .toList();
  }

  void add(Region region) throws IOException {
    Directories.create(directory);
    AtomicFile.createPrivate(directory.resolve(region.region() + "." + region.generation()), "");
  }
}
