package io.sealift.benchmark.version;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.CaseSkippedException;
import io.sealift.benchmark.peer.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The versions of a small Debian disk. */
public enum DebianVersion {
  /** All other versions are newer than this one. */
  OLDER("first copy"),
  /** Some files of Node.js were added in place. They are 5 % of the data. */
  SLIGHTLY("5 % changed"),
  /** Node.js and the packages that it needs were added in place. */
  ADDED("packages added"),
  /** The disk was built from nothing, with the same packages. */
  REBUILT("rebuilt");

  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private final String label;

  DebianVersion(String label) {
    this.label = label;
  }

  /** The name in the table of a copy by this program. */
  public String copiedBy(String program) {
    return program + ", " + label;
  }

  /** Why the disks cannot be created on this machine. Empty if they can. */
  public static Optional<String> missing() {
    return Programs.missing("mmdebstrap", "mmdebstrap")
        .or(() -> Programs.missing("debugfs", "e2fsprogs"));
  }

  /** Creates the disks of all versions, with packages from this machine's package sources. */
  public static void createAll(Path directory) throws IOException, InterruptedException {
    Programs.script(
        DebianVersion.class, "create-disks.sh", directory, List.of("versions"), TIMEOUT);
  }

  /**
   * A disk before its updates.
   *
   * @param packages how many of its packages have a newer version on {@link #OLDER}
   */
  public record OutdatedDisk(TestImage disk, int packages) {}

  /** Creates {@link #OLDER} without the updates since Debian's last point release. */
  public static OutdatedDisk createOutdated(Path directory)
      throws IOException, InterruptedException {
    Programs.script(
        DebianVersion.class, "create-disks.sh", directory, List.of("outdated"), TIMEOUT);
    Path file = directory.resolve("outdated.raw");
    return new OutdatedDisk(
        new TestImage("Debian", file, Files.size(file)),
        Files.readAllLines(directory.resolve("updated")).size());
  }

  /**
   * Creates two disks with this file system and the programs of {@link #OLDER}: an older one, and a
   * rebuilt one. Most file systems need root.
   */
  public static List<TestImage> createFileSystem(Path directory, String type)
      throws IOException, InterruptedException {
    Optional<String> missing = missingFor(type);
    if (missing.isPresent()) {
      throw new CaseSkippedException(missing.get());
    }
    Programs.script(
        DebianVersion.class, "create-file-system.sh", directory, List.of(type), TIMEOUT);
    return Stream.of("older", "rebuilt")
        .map(version -> directory.resolve("%s-%s.raw".formatted(type, version)))
        .map(file -> new TestImage(type, file, file.toFile().length()))
        .toList();
  }

  private static Optional<String> missingFor(String fileSystem) {
    if (fileSystem.equals("squashfs")) {
      return Programs.missing("mksquashfs", "squashfs-tools");
    }
    if (!System.getProperty("user.name").equals("root")) {
      return Optional.of("only root can mount a file system");
    }
    return switch (fileSystem) {
      case "xfs" -> Programs.missing("mkfs.xfs", "xfsprogs");
      case "ntfs" -> Programs.missing("mkntfs", "ntfs-3g");
      case "btrfs" -> Programs.missing("mkfs.btrfs", "btrfs-progs");
      default -> Programs.missing("mkfs.ext4", "e2fsprogs");
    };
  }

  public TestImage in(Path directory) {
    Path file = directory.resolve(name().toLowerCase(Locale.ROOT) + ".raw");
    return new TestImage("Debian", file, file.toFile().length());
  }
}
