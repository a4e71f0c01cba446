package io.sealift.cli.command.image;

import io.sealift.client.ImageNames;
import io.sealift.client.disk.FilePermissionCopier;
import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.volume.NonDiskMedium;
import io.sealift.runtime.file.Directories;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where an export writes, and in which format. Confined to one thread. */
final class ExportOutputOptions {
  /**
   * The extensions of archives and disk formats that an export cannot write, and that {@link
   * ImageFormat} does not know either.
   */
  private static final Set<String> UNSUPPORTED_EXTENSIONS =
      Set.of("ova ovf qcow qed vpc vma dmg tar tgz zip 7z gz xz zst bz2 lz4 lzo lzma".split(" "));

  private static final Set<String> SUPPORTED_FORMATS = Set.of("raw", "qcow2");

  enum Kind {
    FILES,
    DEVICE,
    STREAM
  }

  @Option(
      names = {"--output", "-o"},
      required = true,
      paramLabel = "FILE",
      description = "File or block device to write, or - for standard output.")
  private Path path = Path.of("");

  @Option(
      names = "--format",
      paramLabel = "raw|qcow2",
      description = "Format to write; by default the output's extension, or else raw.")
  private @Nullable String format;

  @Option(
      names = "--force",
      description =
          "Replace the file, or overwrite the device. Only the differences to its uncompressed data"
              + " are received.")
  private boolean force;

  Path path() {
    return path;
  }

  boolean mayReplace() {
    return force;
  }

  /**
   * Returns the output format, raw or qcow2. Refuses a file extension that implies another format.
   */
  ImageFormat format() throws CommandFailure {
    if (format != null && !SUPPORTED_FORMATS.contains(format)) {
      throw CommandFailure.usage("--format: must be raw or qcow2");
    }
    String extension = extension().replace(".", "").toLowerCase(Locale.ROOT);
    if (SUPPORTED_FORMATS.contains(extension) || archive().isPresent()) {
      if (format != null && !format.equals(archive().isPresent() ? "raw" : extension)) {
        throw CommandFailure.usage(
            "--format: %s contradicts the name %s; change one of them".formatted(format, path));
      }
    } else if (UNSUPPORTED_EXTENSIONS.contains(extension)
        || ImageFormat.ofLabel(extension).isPresent()) {
      throw CommandFailure.usage(
          "--output: cannot write .%s files; export to .qcow2 or .raw, and convert that"
              .formatted(extension));
    }
    return extension.equals("qcow2") || "qcow2".equals(format)
        ? ImageFormat.QCOW2
        : ImageFormat.RAW;
  }

  /** Returns the kind of archive that the output's name promises, such as {@code .tar.zst}. */
  Optional<NonDiskMedium> archive() {
    return NonDiskMedium.ofArchiveName(path.toString());
  }

  /** Refuses an archive's name for an image of another kind, because an export converts nothing. */
  void requireNameFits(ByteBuffer firstBlock) throws IOException, CommandFailure {
    Optional<NonDiskMedium> content;
    try {
      content =
          NonDiskMedium.ofArchive(
              new BoundedImageReader(
                  (target, position) -> {
                    int length = target.remaining();
                    target.put(firstBlock.slice((int) position, length));
                    return length;
                  },
                  0,
                  firstBlock.capacity()));
    } catch (ImageRefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (!content.equals(archive())) {
      throw CommandFailure.usage(
          "--output: cannot write .%s files from this image; export it to .%s"
              .formatted(
                  archive().orElseThrow().extension(),
                  content.map(NonDiskMedium::extension).orElse("qcow2 or .raw")));
    }
  }

  /** Returns the output file's extension including the dot, or an empty string. */
  private String extension() {
    String name = String.valueOf(path.getFileName());
    return name.matches("(?s).*\\.[A-Za-z]\\w*|.*\\.7z")
        ? name.substring(name.lastIndexOf('.'))
        : "";
  }

  /** Returns the name of the n-th file: {@code web.raw}, {@code web-disk1.raw}, and so on. */
  Path file(int index) {
    String name = String.valueOf(path.getFileName());
    String stem = name.substring(0, name.length() - extension().length());
    return index == 0 ? path : path.resolveSibling(ImageNames.diskName(stem, index) + extension());
  }

  /**
   * Validates {@code --output} without writing anything, and returns whether it is a file, a block
   * device or standard output.
   */
  Kind check() throws IOException, CommandFailure {
    ImageFormat outputFormat = format();
    if (path.toString().equals("-")) {
      requireNoTerminal();
      Path out = Path.of("/proc/self/fd/1");
      if (outputFormat == ImageFormat.RAW
          && Files.exists(out)
          && DiskFileRange.isBlockDevice(out)) {
        // A stream writes the boot sector first, and leaves the rest of the device as it is.
        throw refusal("standard output is a block device; name it with --output, and add --force");
      }
      return Kind.STREAM;
    }
    if (!Files.exists(path) || !DiskFileRange.isBlockDevice(path)) {
      checkFile(path);
      return Kind.FILES;
    }
    if (outputFormat != ImageFormat.RAW) {
      throw refusal("%s is a block device, which takes only raw".formatted(path));
    }
    if (!force) {
      throw refusal("%s is a block device; --force overwrites its data".formatted(path));
    }
    return Kind.DEVICE;
  }

  private static void requireNoTerminal() throws IOException, CommandFailure {
    Path out = Path.of("/proc/self/fd/1");
    if (Files.isSymbolicLink(out)
        && Files.readSymbolicLink(out).toString().matches("/dev/(pts/|tty|console).*")) {
      throw refusal("standard output is a terminal; redirect it to a file or a program");
    }
  }

  /**
   * Fails if the export cannot write this file, for example because it is a symbolic link, or
   * exists and {@code --force} is not given.
   */
  void checkFile(Path file) throws IOException, CommandFailure {
    boolean exists = Files.exists(file, LinkOption.NOFOLLOW_LINKS);
    if (exists && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      throw refusal(
          "%s is %s; name a file, a block device, or - for standard output"
              .formatted(file, Files.isSymbolicLink(file) ? "a link" : "not a regular file"));
    }
    checkDirectory(file);
    if (exists) {
      if (!force) {
        throw refusal("%s exists; --force replaces a file".formatted(file));
      }
      FilePermissionCopier.check(file);
      if (format == null && ImageFormat.ofFileName(file.toString()).isEmpty() && isQcow2(file)) {
        throw refusal(
            "%s is a qcow2 file, but its name means raw; choose with --format".formatted(file));
      }
    }
  }

  private static boolean isQcow2(Path file) throws IOException {
    try (DataInputStream input = new DataInputStream(Files.newInputStream(file))) {
      return Files.size(file) >= Integer.BYTES && input.readInt() == Qcow2Layout.MAGIC;
    }
  }

  private static void checkDirectory(Path file) throws CommandFailure {
    Path directory = Directories.parentOf(file).normalize();
    // A mistyped device name would create a regular file in /dev, which is backed by RAM.
    if (directory.startsWith("/dev") && !directory.startsWith("/dev/shm")) {
      throw CommandFailure.notFound("--output: no such block device: " + file);
    }
    if (!Files.isDirectory(directory)) {
      throw CommandFailure.notFound("--output: no such directory: " + directory);
    }
    if (!Files.isWritable(directory)) {
      throw refusal("no permission to write in " + directory);
    }
  }

  static CommandFailure refusal(String reason) {
    return CommandFailure.refused("--output: " + reason);
  }
}
