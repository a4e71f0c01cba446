package io.sealift.client.input;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import io.sealift.client.download.ChecksumLine;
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
import io.sealift.net.dial.Urls;
import io.sealift.protocol.api.BootFindings;
import java.io.IOException;
import java.io.InputStream;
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
    files = withoutFolder(TarIndex.read(archive));
    description =
        new OvfDescription(
            text(".ovf")
                .orElseThrow(
                    () ->
                        new ImageRefusedException(
                            "it has no OVF file; unpack the archive with tar, and import the disk's"
                                + " file")));
    Optional<byte[]> manifest = text(".mf");
    hasManifest = manifest.isPresent();
    for (VirtualDisk disk : description.disks()) {
      try {
        disks.put(disk, disk.file().isEmpty() ? List.of() : members(disk.file().get()));
      } catch (ImageRefusedException e) {
        throw about(disk, e);
      }
    }

    if (manifest.isPresent()) {
      check(OvaManifest.parse(manifest.get()).sums());
    }
  }

  /**
   * Strips the top-level folder that all entry names share, as in an archive created by {@code tar
   * cf vm.ova vm/}.
   */
  private static Map<String, DiskFileRange> withoutFolder(Map<String, DiskFileRange> all) {
    String folder =
        all.keySet().stream()
            .findFirst()
            .map(name -> name.substring(0, name.lastIndexOf('/') + 1))
            .orElse("");
    if (!all.keySet().stream().allMatch(name -> name.startsWith(folder))) {
      return all;
    }
    Map<String, DiskFileRange> inside = new LinkedHashMap<>();
    all.forEach((name, file) -> inside.put(name.substring(folder.length()), file));
    return inside;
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
  List<RawDisk> disks(ImportFormatResolver rules)
      throws IOException, InterruptedException, ImageRefusedException {
    List<RawDisk> raw = new ArrayList<>();
    List<String> shown = new ArrayList<>();
    Set<String> others = new LinkedHashSet<>(files.keySet());
    for (Map.Entry<VirtualDisk, List<String>> each : disks.entrySet()) {
      VirtualDisk disk = each.getKey();
      try {
        Path file =
            disk.file().isEmpty()
                ? workspace.blank(disk.capacityBytes())
                : convert(disk, sources(each.getValue()), rules);
        raw.add(new RawDisk(file, disk.capacityBytes()));
      } catch (ImageRefusedException | ConversionException e) {
        throw about(disk, e);
      }
      shown.add(
          "disk %d: %s, %s"
              .formatted(
                  shown.size(),
                  disk.file().isEmpty() ? "blank" : disk.name(),
                  QuantityFormat.bytes(disk.capacityBytes())));
      each.getValue().forEach(others::remove);
    }
    shown.forEach(workspace::note);
    if (!hasManifest) {
      workspace.warn("the OVA has no manifest, so its disks are not checked");
    }
    if (description.isAttachedLater(disks.keySet().iterator().next())) {
      workspace.warn("disk 0 becomes the system disk, but the machine attaches another one first");
    }
    others.removeIf(name -> name.matches("(?i).*\\.(ovf|mf|cert)"));
    if (!others.isEmpty()) {
      workspace.warn(
          "the OVF file does not list these as disks, so they are not imported: "
              + String.join(", ", others));
    }
    return raw;
  }

  private static ImageRefusedException about(VirtualDisk disk, Exception problem) {
    return new ImageRefusedException("disk %s: %s".formatted(disk.name(), problem.getMessage()));
  }

  /**
   * Reads the archive's only file with this extension, ignoring the "._NAME" metadata files that
   * macOS tar adds.
   */
  private Optional<byte[]> text(String ending) throws IOException, ImageRefusedException {
    List<String> names =
        files.keySet().stream()
            .filter(
                name -> name.toLowerCase(Locale.ROOT).endsWith(ending) && !name.startsWith("._"))
            .toList();
    refuseIf(names.size() > 1, "it has several %s files: %s", ending, String.join(", ", names));
    if (names.isEmpty()) {
      return Optional.empty();
    }
    DiskFileRange file = sources(names).get(0);
    refuseIf(
        file.sizeBytes() > MAX_TEXT_BYTES,
        "%s is larger than %s",
        names.get(0),
        QuantityFormat.bytes(MAX_TEXT_BYTES));
    return Optional.of(ConcatenatedInputStream.bytesOf(file));
  }

  private List<String> members(FileReference file) throws ImageRefusedException {
    // Try the href literally and then URL-decoded, because not all OVF writers percent-encode it.
    String href = file.href().replaceFirst("^\\./", "");
    List<String> names = stored(href).isEmpty() ? stored(decoded(href)) : stored(href);
    refuseIf(
        names.isEmpty(),
        "its file is not in the archive, which may be cut off; get the file again");
    refuseIf(
        file.sizeBytes().isEmpty() && file.isChunked(),
        "the OVF file states no size, so a chunk may be missing");
    long size = ConcatenatedInputStream.sizeBytes(sources(names));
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
  private List<String> stored(String name) {
    return files.containsKey(name)
        ? List.of(name)
        : IntStream.range(0, files.size())
            .mapToObj(chunk -> "%s.%09d".formatted(name, chunk))
            .takeWhile(files::containsKey)
            .toList();
  }

  private static String decoded(String href) {
    try {
      return Urls.decoded(href);
    } catch (IllegalArgumentException e) {
      return href;
    }
  }

  private List<DiskFileRange> sources(List<String> names) {
    return names.stream().map(files::get).toList();
  }

  /**
   * Verifies the checksums from the OVA's {@code .mf} file, and refuses a disk that has none. A
   * disk that is split into chunks needs a checksum for each chunk, or one for their concatenation.
   */
  private void check(Map<String, ChecksumLine> sums) throws IOException, ImageRefusedException {
    Set<String> checked = new HashSet<>();
    for (Map.Entry<String, ChecksumLine> sum : sums.entrySet()) {
      String name = sum.getKey();
      List<String> members = stored(name);
      refuseIf(
          members.isEmpty(),
          "%s is in the manifest, but not in the archive; get the file again",
          name);
      try (InputStream file = workspace.read(sources(members), name, "checking")) {
        refuseIf(
            !sum.getValue().matches(file),
            "%s does not have the checksum that the manifest states; get the file again",
            name);
      }
      checked.addAll(members);
    }
    for (Map.Entry<VirtualDisk, List<String>> disk : disks.entrySet()) {
      refuseIf(
          !checked.containsAll(disk.getValue()),
          "disk %s: the manifest has no checksum for it",
          disk.getKey().name());
    }
  }

  private Path convert(VirtualDisk disk, List<DiskFileRange> parts, ImportFormatResolver rules)
      throws IOException, InterruptedException, ImageRefusedException {
    DiskFileRange source = parts.get(0);
    if (disk.file().orElseThrow().isGzip()) {
      source = workspace.unpacked(parts, disk.name(), Compression.GZIP);
    } else if (parts.size() > 1) {
      source = workspace.joined(parts, disk.name());
    }
    InspectedImage image = rules.inspect(source, format(disk, source));
    refuseIf(
        image.sizeBytes() > disk.capacityBytes(),
        "it has %d bytes, but the OVF file states a capacity of %d; unpack the archive with tar,"
            + " and import the disk's file",
        image.sizeBytes(),
        disk.capacityBytes());
    Path raw = workspace.raw(image, disk.name(), disk.capacityBytes());
    // Check the disk without its padding, which would hide that it was cut off.
    var unused = rules.inspect(new DiskFileRange(raw, 0, image.sizeBytes()), ImageFormat.RAW);
    return raw;
  }

  /**
   * Determines a disk's format from its file name, or else the OVF description, or else its
   * content.
   */
  private ImageFormat format(VirtualDisk disk, DiskFileRange source)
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
