package io.sealift.cli.command.image;

import io.sealift.cli.disk.DiskFile;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.disk.image.DiskSource;
import io.sealift.disk.image.FileKind;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.image.ImageInspector;
import io.sealift.disk.image.ImageRefusedException;
import io.sealift.disk.image.InspectedImage;
import io.sealift.disk.image.OvaArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The file of an import: a disk image, a block device, an OVA with one disk, or a disk inside an
 * OVA, as {@code vm.ova/disk.vmdk}.
 *
 * <p>The content alone never decides the format. A guest can write a qcow2 header into its raw
 * disk, which would then name other files of this machine as its base. So the file's name, which no
 * guest can change, must agree with the content, or the user states the format.
 *
 * @param file the file to open: for a disk inside an OVA, the OVA
 * @param identity the file as it was before the inspection
 * @param image the disk in it
 */
public record DiskArgument(Path file, DiskFile.Identity identity, InspectedImage image) {
  /**
   * Finds and inspects the disk.
   *
   * @param shown the file as the user typed it
   * @param format the format that the user stated; without it, name and content must agree
   */
  public static DiskArgument inspect(Path path, String shown, Optional<ImageFormat> format)
      throws IOException, CommandFailure {
    try {
      Path parent = path.getParent();
      if (parent != null && isOva(parent)) {
        return inside(parent, path.getFileName().toString(), format);
      }
      DiskFile.Identity identity = DiskFile.Identity.of(path);
      DiskSource whole = DiskSource.whole(path);
      Optional<FileKind> kind = new ImageInspector().otherThanRaw(whole);
      if (kind.equals(Optional.of(FileKind.TAR)) && isOva(path) && !isRaw(format)) {
        return inside(path, onlyDisk(path), format);
      }
      if (kind.isPresent() && !isRaw(format)) {
        requireImported(path, shown, kind.get());
      }
      ImageFormat stated = format.isPresent() ? format.get() : agreed(shown, kind);
      return new DiskArgument(path, identity, new ImageInspector().inspect(whole, stated));
    } catch (ImageRefusedException e) {
      throw refused("%s: %s".formatted(shown, e.getMessage()));
    }
  }

  private static boolean isRaw(Optional<ImageFormat> format) {
    return format.equals(Optional.of(ImageFormat.RAW));
  }

  private static boolean isOva(Path path) {
    return path.toString().toLowerCase(Locale.ROOT).endsWith(".ova") && Files.isRegularFile(path);
  }

  private static String onlyDisk(Path ova)
      throws IOException, ImageRefusedException, CommandFailure {
    var disks = OvaArchive.read(ova).disks().keySet();
    if (disks.isEmpty()) {
      throw refused(
          "%s has no disk that can be imported; unpack it: %s"
              .formatted(ova, FileKind.TAR.unpacking(ova)));
    }
    String first = disks.iterator().next();
    if (disks.size() > 1) {
      throw refused(
          "%s has %d disks: %s; name the system disk as %s, and others with --data-disk"
              .formatted(ova, disks.size(), String.join(", ", disks), ova.resolve(first)));
    }
    return first;
  }

  /** Finds a disk inside an OVA. Its content shows its format, which need not be stated. */
  private static DiskArgument inside(Path ova, String name, Optional<ImageFormat> format)
      throws IOException, ImageRefusedException, CommandFailure {
    DiskFile.Identity identity = DiskFile.Identity.of(ova);
    OvaArchive archive = OvaArchive.read(ova);
    DiskSource disk =
        archive
            .file(name)
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "%s has no file %s; its disks: %s"
                            .formatted(ova, name, String.join(", ", archive.disks().keySet()))));
    ImageInspector inspector = new ImageInspector();
    Optional<ImageFormat> marked = inspector.otherThanRaw(disk).flatMap(FileKind::format);
    if (format.or(() -> marked).isEmpty()) {
      throw refused(
          "%s in %s does not look like a disk; add --format raw if its bytes are the disk"
              .formatted(name, ova));
    }
    return new DiskArgument(
        ova, identity, inspector.inspect(disk, format.or(() -> marked).orElseThrow()));
  }

  private static void requireImported(Path path, String shown, FileKind kind)
      throws CommandFailure {
    if (kind.format().isEmpty()) {
      boolean named = shown.equals(path.toString());
      throw refused(
          "%s looks like %s, which cannot be imported; %s"
              .formatted(
                  shown,
                  kind.label(),
                  named ? "to get the disk: " + kind.unpacking(path) : "unpack it in the pipe"));
    }
  }

  /** The format that the file's name and its content agree on. */
  private static ImageFormat agreed(String shown, Optional<FileKind> kind) throws CommandFailure {
    ImageFormat named =
        Stream.of(ImageFormat.values())
            .filter(format -> shown.toLowerCase(Locale.ROOT).endsWith("." + format.label()))
            .findFirst()
            .orElse(ImageFormat.RAW);
    ImageFormat content = kind.flatMap(FileKind::format).orElse(ImageFormat.RAW);
    if (named == content) {
      return content;
    }
    if (content == ImageFormat.RAW) {
      throw refused(
          ("%s is named %s, but its content is not %2$s; add --format raw if its bytes are the"
                  + " disk, or check the file")
              .formatted(shown, named.label()));
    }
    throw refused(
        ("%s looks like %s, but its name does not end in .%2$s; add --format %2$s if it is a %2$s"
                + " file, or --format raw if its bytes are the disk")
            .formatted(shown, content.label()));
  }

  private static CommandFailure refused(String reason) {
    return new CommandFailure(ExitCode.REFUSED, reason);
  }
}
