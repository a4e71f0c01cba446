package io.sealift.benchmark.peer;

import io.sealift.benchmark.measure.Case;
import io.sealift.runtime.file.Directories;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The programs to compare with, and the Debian packages that contain them. */
public enum BaselineCopyTool {
  /** A plain copy of a file on one machine. */
  CP("cp", "coreutils", "cp", "cp", "--version"),
  /** One TCP stream from a file to a file, not encrypted. */
  SOCAT("socat TCP to file", "socat", "socat", "socat", "-V"),
  /** One TCP stream that is encrypted before it is sent. */
  OPENSSL("openssl enc | socat", "openssl", "openssl", "socat", "version");

  private final String label;
  private final String debianPackage;
  private final String main;
  private final String other;
  private final String versionArgument;

  BaselineCopyTool(
      String label, String debianPackage, String main, String other, String versionArgument) {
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
    return new Case(label, new CopyToolCommands(this, image.toAbsolutePath(), own)::measure)
        .warmUps(0)
        .atEnd(() -> Directories.delete(own));
  }

  public String label() {
    return label;
  }

  /** Why the program cannot be measured on this machine. Empty if it can. */
  public Optional<String> missing() {
    return Stream.of(main, other)
        .flatMap(program ->
            Programs.missing(program, program.equals("socat") ? "socat" : debianPackage).stream())
        .findFirst();
  }

  public String version() {
    return Programs.version(main, versionArgument);
  }
}
