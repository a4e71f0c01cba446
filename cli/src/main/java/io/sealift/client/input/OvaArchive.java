package io.sealift.client.input;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import io.sealift.client.download.ChecksumLine;
import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ConversionException;
import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.FileKind;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.format.ImageInspector;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.format.InspectedImage;
import io.sealift.client.input.OvfDescription.FileReference;
import io.sealift.client.input.OvfDescription.VirtualDisk;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.volume.DiskInspection;
import io.sealift.net.dial.Urls;
import io.sealift.protocol.api.BootFindings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Extracts the disks from an OVA: a tar archive with a VM's OVF descriptor, its disks, and usually
 * a checksum file ({@code .mf}). The import fails unless every described disk can be read.
 */
final class OvaArchive {
  private static final int MAX_TEXT_BYTES = 8 << 20;

  private final ImportWorkspace workspace;
  private final Map<String, DiskFileRange> files;
  private final OvfDescription description;
  private final boolean hasManifest;

  /** Maps each disk, in order, to the names of the archive entries that hold its data. */
  private final Map<VirtualDisk, List<String>> disks = new LinkedHashMap<>();

  /**
   * Reads the OVF descriptor, and checks the archive's files against the descriptor and the
   * checksum manifest. Parses no disk.
   */
  OvaArchive(DiskFileRange archive, ImportWorkspace workspace)
      throws IOException, ImageRefusedException {
    this.workspace = workspace;
    files = stripCommonFolder(TarIndex.read(archive));
    description =
        new OvfDescription(
            readByExtension(".ovf")
                .orElseThrow(() ->
                    new ImageRefusedException(
                        "it has no OVF file; unpack the archive with tar, and import the disk's"
                            + " file")));
    Optional<byte[]> manifest = readByExtension(".mf");
    hasManifest = manifest.isPresent();
    for (VirtualDisk disk : description.disks()) {
      try {
        disks.put(disk, disk.file().isEmpty() ? List.of() : resolveMembers(disk.file().get()));
      } catch (ImageRefusedException e) {
        throw diskFailure(disk, e);
      }
    }

    if (manifest.isPresent()) {
      verifyChecksums(OvaManifest.parse(manifest.get()).checksums());
    }
  }

  /**
   * Strips the top-level folder that all entry names share, as in an archive created by {@code tar
   * cf vm.ova vm/}.
   */
  private static Map<String, DiskFileRange> stripCommonFolder(Map<String, DiskFileRange> entries) {
    String folder =
        entries.keySet().stream()
            .findFirst()
            .map(name -> name.substring(0, name.lastIndexOf('/') + 1))
            .orElse("");
    if (!entries.keySet().stream().allMatch(name -> name.startsWith(folder))) {
      return entries;
    }
    Map<String, DiskFileRange> stripped = new LinkedHashMap<>();
    entries.forEach((name, file) -> stripped.put(name.substring(folder.length()), file));
    return stripped;
  }

  /** Returns the firmware and operating system that the OVF descriptor declares. */
  BootFindings findings() {
    return BootFindings.NONE
        .withOvaFirmware(description.firmware())
        .withOvaIsWindows(description.isWindows());
  }

  /**
   * Converts all disks to raw format and lists them for the user. Warns about archive members that
   * are not imported.
   */
  List<RawDisk> disks(ImportFormatResolver formatResolver)
      throws IOException, InterruptedException, ImageRefusedException {
    List<RawDisk> rawDisks = new ArrayList<>();
    List<String> summaryLines = new ArrayList<>();
    Set<String> unusedFiles = new LinkedHashSet<>(files.keySet());
    for (Map.Entry<VirtualDisk, List<String>> entry : disks.entrySet()) {
      VirtualDisk disk = entry.getKey();
      try {
        Path file =
            disk.file().isEmpty()
                ? workspace.createBlankDisk(disk.capacityBytes())
                : convert(disk, rangesOf(entry.getValue()), formatResolver);
        rawDisks.add(new RawDisk(file, disk.capacityBytes()));
      } catch (ImageRefusedException | ConversionException e) {
        throw diskFailure(disk, e);
      }
      summaryLines.add(
          "%s, %s"
              .formatted(
                  disk.file().isEmpty() ? "blank" : disk.name(),
                  QuantityFormat.bytes(disk.capacityBytes())));
      entry.getValue().forEach(unusedFiles::remove);
    }
    // A template boots from its first disk, but the machine may have tried all of them.
    int bootDisk = firstBootable(rawDisks);
    rawDisks.add(0, rawDisks.remove(bootDisk));
    summaryLines.add(0, summaryLines.remove(bootDisk));
    for (int index = 0; index < summaryLines.size(); index++) {
      workspace.info("disk %d: %s".formatted(index, summaryLines.get(index)));
    }
    if (!hasManifest) {
      workspace.warn("the OVA has no manifest, so its disks are not checked");
    }
    unusedFiles.removeIf(name -> name.matches("(?i).*\\.(ovf|mf|cert)"));
    if (!unusedFiles.isEmpty()) {
      workspace.warn(
          "the OVF file does not list these as disks, so they are not imported: "
              + String.join(", ", unusedFiles));
    }
    return rawDisks;
  }

  /** Returns the index of the first disk with a boot loader, or else 0. */
  private static int firstBootable(List<RawDisk> disks) throws IOException, ImageRefusedException {
    for (int index = 0; index < disks.size(); index++) {
      try (FileChannel channel = FileChannel.open(disks.get(index).file())) {
        if (new DiskInspection(new BoundedImageReader(channel, 0, disks.get(index).sizeBytes()))
            .isBootable()) {
          return index;
        }
      }
    }
    return 0;
  }

  private static ImageRefusedException diskFailure(VirtualDisk disk, Exception cause) {
    return new ImageRefusedException("disk %s: %s".formatted(disk.name(), cause.getMessage()));
  }

  /**
   * Reads the archive's only file with this extension, ignoring the "._NAME" metadata files that
   * macOS tar adds.
   */
  private Optional<byte[]> readByExtension(String extension)
      throws IOException, ImageRefusedException {
    List<String> names =
        files.keySet().stream()
            .filter(
                name -> name.toLowerCase(Locale.ROOT).endsWith(extension) && !name.startsWith("._"))
            .toList();
    refuseIf(names.size() > 1, "it has several %s files: %s", extension, String.join(", ", names));
    if (names.isEmpty()) {
      return Optional.empty();
    }
    DiskFileRange file = rangesOf(names).get(0);
    refuseIf(
        file.sizeBytes() > MAX_TEXT_BYTES,
        "%s is larger than %s",
        names.get(0),
        QuantityFormat.bytes(MAX_TEXT_BYTES));
    return Optional.of(ConcatenatedInputStream.readAll(file));
  }

  private List<String> resolveMembers(FileReference file) throws ImageRefusedException {
    // Try the href literally and then URL-decoded, because not all OVF writers percent-encode it.
    String href = file.href().replaceFirst("^\\./", "");
    List<String> names = entriesFor(href).isEmpty() ? entriesFor(decoded(href)) : entriesFor(href);
    refuseIf(
        names.isEmpty(),
        "its file is not in the archive, which may be cut off; get the file again");
    refuseIf(
        file.sizeBytes().isEmpty() && file.isChunked(),
        "the OVF file states no size, so a chunk may be missing");
    long size = ConcatenatedInputStream.sizeBytes(rangesOf(names));
    // Ignore a wrong declared size if the OVA has checksums, because govc and Packer write wrong
    // sizes. A chunked file must still match, because checksums cannot reveal a missing chunk.
    refuseIf(
        file.sizeBytes().orElse(size) != size && (file.isChunked() || !hasManifest),
        "the archive has %d bytes of it, but the OVF file states %d; get the file again, or unpack"
            + " it with tar",
        size,
        file.sizeBytes().orElse(size));
    return names;
  }

  /**
   * Returns the archive entries that store the named file: the file itself, or its chunks. Empty if
   * the file is missing.
   */
  private List<String> entriesFor(String name) {
    return files.containsKey(name)
        ? List.of(name)
        : IntStream.range(0, files.size())
            .mapToObj(chunk -> "%s.%09d".formatted(name, chunk))
            .takeWhile(files::containsKey)
            .toList();
  }

  private static String decoded(String href) {
    try {
      return Urls.decode(href);
    } catch (IllegalArgumentException e) {
      return href;
    }
  }

  private List<DiskFileRange> rangesOf(List<String> names) {
    return names.stream().map(files::get).toList();
  }

  /**
   * Verifies the checksums from the OVA's {@code .mf} file, and refuses a disk that has none. A
   * disk that is split into chunks needs a checksum for each chunk, or one for their concatenation.
   */
  private void verifyChecksums(Map<String, ChecksumLine> checksums)
      throws IOException, ImageRefusedException {
    Set<String> verified = new HashSet<>();
    for (Map.Entry<String, ChecksumLine> checksum : checksums.entrySet()) {
      String name = checksum.getKey();
      List<String> members = entriesFor(name);
      refuseIf(
          members.isEmpty(),
          "%s is in the manifest, but not in the archive; get the file again",
          name);
      try (InputStream file = workspace.read(rangesOf(members), name, "checking")) {
        refuseIf(
            !checksum.getValue().matches(file),
            "%s does not have the checksum that the manifest states; get the file again",
            name);
      }
      verified.addAll(members);
    }
    for (Map.Entry<VirtualDisk, List<String>> disk : disks.entrySet()) {
      refuseIf(
          !verified.containsAll(disk.getValue()),
          "disk %s: the manifest has no checksum for it",
          disk.getKey().name());
    }
  }

  private Path convert(
      VirtualDisk disk, List<DiskFileRange> parts, ImportFormatResolver formatResolver)
      throws IOException, InterruptedException, ImageRefusedException {
    DiskFileRange source = parts.get(0);
    if (disk.file().orElseThrow().isGzip()) {
      source = workspace.unpack(parts, disk.name(), Compression.GZIP);
    } else if (parts.size() > 1) {
      source = workspace.concatenate(parts, disk.name());
    }
    InspectedImage image = formatResolver.inspect(source, detectFormat(disk, source));
    refuseIf(
        image.sizeBytes() > disk.capacityBytes(),
        "it has %d bytes, but the OVF file states a capacity of %d; unpack the archive with tar,"
            + " and import the disk's file",
        image.sizeBytes(),
        disk.capacityBytes());
    Path rawFile = workspace.toRaw(image, disk.name(), disk.capacityBytes());
    // Check the disk without its padding, which would hide that it was cut off.
    var _ =
        formatResolver.inspect(new DiskFileRange(rawFile, 0, image.sizeBytes()), ImageFormat.RAW);
    return rawFile;
  }

  /**
   * Determines a disk's format from its file name, or else the OVF description, or else its
   * content.
   */
  private ImageFormat detectFormat(VirtualDisk disk, DiskFileRange source)
      throws IOException, ImageRefusedException {
    Optional<FileKind> kind = new ImageInspector().detectKind(source);
    Optional<ImageFormat> format =
        ImageFormat.ofFileName(Compression.unpackedName(disk.name()))
            .or(disk::statedFormat)
            .or(() -> kind.flatMap(FileKind::format));
    if (format.orElse(ImageFormat.RAW) == ImageFormat.RAW
        && source.sizeBytes() != disk.capacityBytes()) {
      refuseIf(
          kind.isPresent(),
          "it is no raw disk, but looks like %s",
          kind.map(FileKind::label).orElse(""));
      refuseIf(format.isEmpty(), "its format is unknown");
      refuseIf(
          source.sizeBytes() < disk.capacityBytes()
              && disk.file().flatMap(FileReference::sizeBytes).isEmpty()
              && !hasManifest,
          "it is shorter than its capacity, and nothing proves that it is whole");
    }
    return format.orElse(ImageFormat.RAW);
  }
}
