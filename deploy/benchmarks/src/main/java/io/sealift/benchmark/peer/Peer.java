package io.sealift.benchmark.peer;

import io.sealift.benchmark.measure.Case;
import io.sealift.file.Directories;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The programs to compare with, and the Debian packages that contain them. */
public enum Peer {
  /** A plain copy of a file on one machine. */
  CP("cp", "coreutils", "cp", "cp", "--version"),
  /** One TCP stream from a file to a file, not encrypted. */
  SOCAT("socat TCP to file", "socat", "socat", "socat", "-V"),
  /** One TCP stream that is encrypted before it is sent. */
  OPENSSL("openssl enc | socat", "openssl", "openssl", "socat", "version"),
  /** An encrypted copy in LUKS format. */
  QEMU_LUKS("qemu-img to LUKS", "qemu-utils", "qemu-img", "qemu-img", "--version"),
  /** The same copy, over a network block device. */
  QEMU_NBD("qemu-img NBD to LUKS", "qemu-utils", "qemu-img", "qemu-nbd", "--version"),
  /** An encrypted copy from a WebDAV server. */
  RCLONE("rclone WebDAV to crypt", "rclone", "rclone", "rclone", "version"),
  /** A copy between two repositories with different keys. */
  RESTIC("restic copy", "restic", "restic", "restic", "version"),
  /** A whole file over the daemon's protocol. */
  RSYNC("rsync daemon", "rsync", "rsync", "rsync", "--version"),
  /** A file that is assembled from a store of chunks. */
  CASYNC("casync extract", "casync", "casync", "casync", "--version");

  private final String label;
  private final String debianPackage;
  private final String main;
  private final String other;
  private final String versionArgument;

  Peer(String label, String debianPackage, String main, String other, String versionArgument) {
    this.label = label;
    this.debianPackage = debianPackage;
    this.main = main;
    this.other = other;
    this.versionArgument = versionArgument;
  }

  /**
   * Returns the case of a copy into a separate folder of the directory. It has no warm-up: the
   * program is started again in each round, and the median ignores a slow first run.
   */
  public Case copy(Path image, Path directory) {
    Path own = directory.resolve(name().toLowerCase(Locale.ROOT));
    return new Case(label, new PeerCommands(this, image.toAbsolutePath(), own)::measure)
        .warmUps(0)
        .every(interval())
        .atEnd(() -> Directories.delete(own));
  }

  /** Larger for programs that take several times as long as Sealift. */
  private int interval() {
    return switch (this) {
      case CP, SOCAT, OPENSSL -> 1;
      case QEMU_LUKS, RCLONE, RESTIC -> 3;
      case QEMU_NBD, RSYNC, CASYNC -> 4;
    };
  }

  public String label() {
    return label;
  }

  /** Why the program cannot be measured on this machine. Empty if it can. */
  public Optional<String> missing() {
    return Stream.of(main, other)
        .flatMap(
            program ->
                Programs.missing(program, program.equals("socat") ? "socat" : debianPackage)
                    .stream())
        .findFirst();
  }

  public String version() {
    return Programs.version(main, versionArgument);
  }
}
