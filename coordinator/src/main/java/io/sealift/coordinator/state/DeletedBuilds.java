package io.sealift.coordinator.state;

import io.sealift.protocol.api.Build;
import java.util.List;
import java.util.stream.Stream;

/**
 * The builds of a name's last deleted versions, by which an import recognizes an outdated file. The
 * record is removed with the name's last image.
 *
 * @param versions in order of deletion
 */
public record DeletedBuilds(ImageNameId id, List<DeletedVersion> versions) implements Entity {
  public static final String KIND = "deleted-builds/";

  /** A month of nightly builds, which is longer than a mirror lags. */
  private static final int MAX_VERSIONS = 32;

  /** The number and the build of a deleted version. */
  public record DeletedVersion(int number, Build build) {}

  public DeletedBuilds {
    versions =
        List.copyOf(versions.subList(Math.max(0, versions.size() - MAX_VERSIONS), versions.size()));
  }

  public static DeletedBuilds of(EntityLookup state, ImageNameId id) {
    return state
        .find(DeletedBuilds.class, KIND + id)
        .orElseGet(() -> new DeletedBuilds(id, List.of()));
  }

  @Override
  public String key() {
    return KIND + id;
  }

  public DeletedBuilds plus(int number, Build build) {
    return new DeletedBuilds(
        id,
        Stream.concat(versions.stream(), Stream.of(new DeletedVersion(number, build))).toList());
  }
}
