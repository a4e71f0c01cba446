package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.FileKind;
import io.sealift.client.format.ImageRefusedException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The kinds of imported files that are no hard disks. */
public enum NonDiskMedium {
  ISO("iso"),
  TAR("tar"),
  TAR_GZIP("tar.gz", "tgz"),
  TAR_XZ("tar.xz", "txz"),
  TAR_ZSTD("tar.zst", "tzst"),
  TAR_BZIP2("tar.bz2", "tbz2", "tbz");

  @SuppressWarnings("ImmutableEnumChecker") // List.of returns immutable lists.
  private final List<String> extensions;

  NonDiskMedium(String... extensions) {
    this.extensions = List.of(extensions);
  }

  /**
   * Recognizes an archive by an image's first bytes. A compressed image is an archive, because an
   * import unpacks compressed disks.
   */
  public static Optional<NonDiskMedium> ofArchive(BoundedImageReader image)
      throws IOException, ImageRefusedException {
    return FileKind.of(image).stream().flatMap(kind -> ofArchive(kind).stream()).findFirst();
  }

  private static Optional<NonDiskMedium> ofArchive(FileKind kind) {
    return switch (kind) {
      case TAR -> Optional.of(TAR);
      case GZIP -> Optional.of(TAR_GZIP);
      case XZ -> Optional.of(TAR_XZ);
      case ZSTD -> Optional.of(TAR_ZSTD);
      case BZIP2 -> Optional.of(TAR_BZIP2);
      default -> Optional.empty();
    };
  }

  /** Returns the kind of archive that a file's name promises. */
  public static Optional<NonDiskMedium> ofArchiveName(String fileName) {
    String name = fileName.toLowerCase(Locale.ROOT);
    return Stream.of(values())
        .filter(medium -> medium != ISO)
        .filter(medium -> medium.extensions.stream().anyMatch(end -> name.endsWith("." + end)))
        .findFirst();
  }

  /** Names the kind for a message, with its article. */
  public String description() {
    return this == ISO ? "an ISO image" : "a %s archive".formatted(extension());
  }

  /** Returns the usual ending of a file's name, without the first dot. */
  public String extension() {
    return extensions.getFirst();
  }
}
