package io.sealift.client.format;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.SnapshotGeometry;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether an image file may be imported. Reads the file's headers and tables itself, before
 * any other program opens the file. A file is refused unless it is known to be harmless. The format
 * is declared by the caller, never guessed.
 */
public final class ImageInspector {

  /**
   * Validates the headers and tables of a disk image file.
   *
   * @throws ImageRefusedException if the file does not have the declared format, or fails a safety
   *     check
   */
  public InspectedImage inspect(Path path, ImageFormat declared)
      throws IOException, ImageRefusedException {
    return inspect(DiskFileRange.whole(path), declared);
  }

  /**
   * Validates the headers and tables of the disk image in a byte range, such as a whole file or an
   * archive member.
   *
   * @throws ImageRefusedException if the image does not have the declared format, or fails a safety
   *     check
   */
  public InspectedImage inspect(DiskFileRange source, ImageFormat declared)
      throws IOException, ImageRefusedException {
    try (FileChannel channel = FileChannel.open(source.path(), StandardOpenOption.READ)) {
      BoundedImageReader reader =
          new BoundedImageReader(channel, source.offset(), source.sizeBytes());
      long sizeBytes = sizeBytes(reader, declared);
      // A fixed VHD is the disk's bytes, followed by a footer.
      boolean verbatim =
          declared == ImageFormat.RAW
              || (declared == ImageFormat.VHD && !VhdInspection.isDynamic(reader));
      return new InspectedImage(source, declared, sizeBytes, verbatim);
    }
  }

  /**
   * Detects the file's type from its magic number. Empty if the file looks like a raw disk.
   *
   * @throws ImageRefusedException if the file becomes shorter while it is read
   */
  public Optional<FileKind> detectKind(DiskFileRange source)
      throws IOException, ImageRefusedException {
    try (FileChannel channel = FileChannel.open(source.path(), StandardOpenOption.READ)) {
      BoundedImageReader reader =
          new BoundedImageReader(channel, source.offset(), source.sizeBytes());
      return FileKind.of(reader).stream().findFirst();
    }
  }

  private long sizeBytes(BoundedImageReader reader, ImageFormat declared)
      throws IOException, ImageRefusedException {
    refuseIf(reader.size() == 0, "the file is empty");
    if (declared != ImageFormat.RAW) {
      requireMagicNumber(declared, FileKind.of(reader));
    }
    long sizeBytes = validateAndGetSize(reader, declared);
    requireSize(sizeBytes);
    return sizeBytes;
  }

  /**
   * Validates the file's headers and tables as {@code format}, and returns the virtual disk's size.
   */
  private static long validateAndGetSize(BoundedImageReader reader, ImageFormat format)
      throws IOException, ImageRefusedException {
    try {
      return switch (format) {
        case RAW -> reader.size();
        case QCOW2 -> new Qcow2Inspection(reader).sizeBytes();
        case VMDK -> new VmdkInspection(reader).sizeBytes();
        case VHD -> new VhdInspection(reader).sizeBytes();
        case VHDX -> new VhdxInspection(reader).sizeBytes();
        case VDI -> new VdiInspection(reader).sizeBytes();
      };
    } catch (ImageRefusedException e) {
      throw new ImageRefusedException(format.label() + ": " + e.getMessage());
    }
  }

  /**
   * Checks that a disk's size is supported.
   *
   * @throws ImageRefusedException unless it is 1 byte to 32 TiB
   */
  public static void requireSize(long sizeBytes) throws ImageRefusedException {
    refuseIf(
        sizeBytes < 1 || sizeBytes > SnapshotGeometry.MAX_SIZE_BYTES,
        "the disk's size must be 1 byte to 32 TiB");
  }

  /**
   * Inspects a raw disk that is not a local file, such as an NBD export. Returns the detected file
   * type if the content does not look raw.
   *
   * @throws ImageRefusedException if the disk is empty or too large
   */
  public Optional<FileKind> inspectRaw(FileDisk.SparseFile disk)
      throws IOException, ImageRefusedException {
    BoundedImageReader reader = BoundedImageReader.of(disk);
    sizeBytes(reader, ImageFormat.RAW);
    return FileKind.of(reader).stream().findFirst();
  }

  private static void requireMagicNumber(ImageFormat declared, List<FileKind> kinds)
      throws ImageRefusedException {
    if (kinds.stream().noneMatch(kind -> kind.format().equals(Optional.of(declared)))) {
      throw new ImageRefusedException(
          "it is not %s%s"
              .formatted(
                  declared.label(),
                  " but looks like " + (kinds.isEmpty() ? "raw" : kinds.get(0).label())));
    }
  }
}
