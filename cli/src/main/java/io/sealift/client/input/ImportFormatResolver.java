package io.sealift.client.input;

import io.sealift.client.disk.NbdSourceDisk;
import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.FileKind;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.format.ImageInspector;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.format.InspectedImage;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ShellQuoting;
import io.sealift.client.volume.DiskInspection;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides how a file of an import is read.
 *
 * <p>The content alone never decides the format. A guest can write a qcow2 header into its raw
 * disk, which would then name other files of this machine as its base. So the file's name, which no
 * guest can change, must agree with the content, or the user states the format.
 *
 * @param format the format that the user stated; for a compressed file, that of its content
 * @param allowsTruncated whether a raw disk may be shorter than its partition table says
 */
public record ImportFormatResolver(Optional<ImageFormat> format, boolean allowsTruncated) {
  private static final String RAW_FORMAT_HINT = "--format raw if its bytes are the disk";

  /**
   * Returns the resolver for a data disk, meaning any disk after the system disk. That resolver
   * ignores {@code --format} if the file is an OVA or its extension matches its content, because
   * users usually mean the option for the system disk.
   */
  ImportFormatResolver ofDataDisk(String displayName, Optional<FileKind> kind) {
    Optional<ImageFormat> formatByName =
        ImageFormat.ofFileName(Compression.unpackedName(displayName));
    boolean nameMatchesContent =
        formatByName.isPresent()
            && formatByName.equals(
                kind.isEmpty() ? Optional.of(ImageFormat.RAW) : kind.get().format());
    return nameMatchesContent || hasOvaExtension(displayName)
        ? new ImportFormatResolver(Optional.empty(), allowsTruncated)
        : this;
  }

  /**
   * Returns the compression format of the file named {@code displayName}, if it must be
   * decompressed. For standard input, the format is detected from the content alone.
   */
  Optional<Compression> compression(String displayName, Optional<FileKind> kind)
      throws CommandFailure {
    Optional<Compression> compressionByContent = kind.flatMap(Compression::of);
    Optional<Compression> compressionByName = Compression.ofFileName(displayName);
    if (compressionByContent.isPresent() && FileKind.isCompressedTar(displayName)) {
      throw cannotImport(displayName, FileKind.TAR);
    }
    if (compressionByName.isPresent() && compressionByContent.isEmpty()) {
      throw CommandFailure.refused(
          "%s is named %s, but its content is not compressed; get the file again, or rename it"
              .formatted(displayName, compressionByName.get().label()));
    }
    if (compressionByContent.isEmpty()
        || compressionByName.isPresent()
        || hasOvaExtension(displayName)
        || displayName.equals(StdinDisk.DISPLAY_NAME)) {
      return compressionByContent;
    }
    if (format.isEmpty()) {
      throw CommandFailure.refused(
          "%s looks like %s, but its name does not end in %s; rename it, or add %s"
              .formatted(
                  displayName,
                  compressionByContent.get().label(),
                  compressionByContent.get().suffix(),
                  RAW_FORMAT_HINT));
    }
    return isRaw() ? Optional.empty() : compressionByContent;
  }

  /**
   * Whether to treat a file as an OVA archive. True if its name {@code displayName} ends in {@code
   * .ova}, ignoring a compression suffix, or if it is a tar archive on standard input and no format
   * was given.
   */
  boolean isOva(String displayName, Optional<FileKind> kind) throws CommandFailure {
    if (hasOvaExtension(displayName) && format.isPresent()) {
      throw CommandFailure.refused(
          "%s: an OVA states the formats of its disks; leave out --format".formatted(displayName));
    }
    return hasOvaExtension(displayName)
        || (displayName.equals(StdinDisk.DISPLAY_NAME)
            && format.isEmpty()
            && kind.equals(Optional.of(FileKind.TAR)));
  }

  /**
   * Whether the file is a tar archive without a disk, which is imported with its own bytes. The
   * content decides, unless the name or {@code --format} says that the file is a disk.
   */
  boolean isArchiveOfFiles(String displayName, DiskFileRange file, Optional<FileKind> kind) {
    Optional<Compression> compression = kind.flatMap(Compression::of);
    String name = Compression.unpackedName(displayName);
    boolean isCalledDisk =
        format.isPresent()
            || ImageFormat.ofFileName(name).isPresent()
            || name.matches("(?is).*\\.(img|ova)");
    return (!isCalledDisk || FileKind.isCompressedTar(displayName))
        && (compression.isPresent() || kind.equals(Optional.of(FileKind.TAR)))
        && TarIndex.startsWithoutDisk(file, compression);
  }

  private static boolean hasOvaExtension(String displayName) {
    return Compression.unpackedName(displayName).toLowerCase(Locale.ROOT).endsWith(".ova");
  }

  /**
   * Determines the format of a decompressed, single-disk image file named {@code displayName}.
   *
   * @param kind the file type detected from its content; empty if it looks like a raw disk
   */
  ImageFormat formatOf(String displayName, Optional<FileKind> kind) throws CommandFailure {
    if (displayName.matches("(?is).*\\.(ovf|mf)") && format.isEmpty()) {
      throw CommandFailure.refused(
          displayName
              + " is one file of an OVF folder; pack all files there, and import the result: tar cf"
              + " ../vm.ova *");
    }
    if (displayName.matches("(?is).*\\.(lzma|lzo|lz|br|gpg|pgp|age)") && format.isEmpty()) {
      throw CommandFailure.refused(
          "%s is packed or encrypted, by its name; unpack it, or add %s"
              .formatted(displayName, RAW_FORMAT_HINT));
    }
    if (kind.isPresent() && kind.get().format().isEmpty() && !isRaw()) {
      throw cannotImport(displayName, kind.get());
    }
    ImageFormat formatByName =
        ImageFormat.ofFileName(Compression.unpackedName(displayName)).orElse(ImageFormat.RAW);
    ImageFormat formatByContent = kind.flatMap(FileKind::format).orElse(ImageFormat.RAW);
    if (format.isPresent() || formatByName == formatByContent) {
      return format.orElse(formatByContent);
    }
    if (displayName.equals(StdinDisk.DISPLAY_NAME)) {
      throw CommandFailure.refused(
          "%s looks like %s; add --format %2$s, or %s"
              .formatted(displayName, formatByContent.label(), RAW_FORMAT_HINT));
    }
    throw CommandFailure.refused(
        formatByContent == ImageFormat.RAW
            ? "%s is named %s, but its content is not %2$s; add %s, or check the file"
                .formatted(displayName, formatByName.label(), RAW_FORMAT_HINT)
            : "%s looks like %s, but its name does not end in .%2$s; add --format %2$s if it is a %2$s file, or %s"
                .formatted(displayName, formatByContent.label(), RAW_FORMAT_HINT));
  }

  InspectedImage inspect(DiskFileRange source, ImageFormat declared)
      throws IOException, ImageRefusedException {
    InspectedImage image = new ImageInspector().inspect(source, declared);
    if (declared == ImageFormat.RAW) {
      try (FileChannel channel = FileChannel.open(source.path())) {
        requireWhole(new BoundedImageReader(channel, source.offset(), source.sizeBytes()));
      }
    }
    return image;
  }

  private void requireWhole(BoundedImageReader disk) throws IOException, ImageRefusedException {
    Optional<String> truncation =
        allowsTruncated ? Optional.empty() : new DiskInspection(disk).findCutPartition();
    ImageRefusedException.refuseIf(
        truncation.isPresent(),
        "%s; get the whole file, or use image import --allow-truncated",
        truncation.orElse(""));
  }

  /** Requires a raw disk, because an NBD export is read in place and cannot be converted. */
  void inspect(NbdSourceDisk export) throws IOException, ImageRefusedException {
    Optional<FileKind> kind = new ImageInspector().inspectRaw(export);
    requireWhole(BoundedImageReader.of(export));
    if (kind.isPresent() && !isRaw()) {
      throw new ImageRefusedException(
          "it looks like %s; import the file itself, or add %s"
              .formatted(kind.get().label(), RAW_FORMAT_HINT));
    }
  }

  /** Whether a file's own bytes are the disk, so that nothing unpacks or converts them. */
  boolean isReadInPlace(String displayName, Optional<FileKind> kind) {
    return !hasOvaExtension(displayName)
        && (kind.isEmpty() || (isRaw() && Compression.of(kind.get()).isEmpty()));
  }

  private boolean isRaw() {
    return format.equals(Optional.of(ImageFormat.RAW));
  }

  private static CommandFailure cannotImport(String displayName, FileKind kind) {
    String advice = "to get the disk: " + kind.unpackCommand(Path.of(displayName));
    if (displayName.equals(StdinDisk.DISPLAY_NAME)) {
      advice = "unpack it in the pipe";
    } else if (kind != FileKind.TAR && Compression.ofFileName(displayName).isPresent()) {
      advice =
          kind == FileKind.VMA
              ? "to get the disks: %s | vma extract - disks"
                  .formatted(
                      Compression.ofFileName(displayName).orElseThrow().label()
                          + " -dc "
                          + ShellQuoting.quoted(displayName))
              : "unpack it first";
    }
    return CommandFailure.refused(
        "%s looks like %s, which cannot be imported; %s"
            .formatted(displayName, kind.label(), advice));
  }
}
