package io.sealift.client.input;

import io.sealift.client.disk.BlockDevice;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.disk.LocalDisk;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.disk.NbdSourceDisk;
import io.sealift.client.disk.Qcow2Disk;
import io.sealift.client.disk.QemuImageLock;
import io.sealift.client.disk.VerifiedFile;
import io.sealift.client.download.Checksum;
import io.sealift.client.download.ExpectedChecksum;
import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.FileKind;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.format.ImageInspector;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.format.InspectedImage;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.BootFindings;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import io.sealift.runtime.privilege.UntrustedPathException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns the inputs of one import into open raw disks, by inspecting, unpacking and converting them,
 * and keeps them open until it is closed. Used by one thread.
 */
public final class ImportSourceDisks implements AutoCloseable {
  private static final int SECTOR_BYTES = 512;
  private static final Path STANDARD_INPUT = Path.of("/dev/stdin");

  private final ImportFormatResolver formatResolver;
  private final ImportWorkspace workspace;
  private final List<RawFile> rawFiles = new ArrayList<>();
  private final List<LocalDisk> disks = new ArrayList<>();
  private final List<SymlinkSafeFile> openFiles = new ArrayList<>();
  private BootFindings declaredFindings = BootFindings.NONE;
  private Optional<ExpectedChecksum> unverifiedChecksum = Optional.empty();

  /** Gives a disk as a raw file, which may need a conversion first. */
  private interface RawFile {
    RawDisk get() throws IOException, InterruptedException, ImageRefusedException;
  }

  private ImportSourceDisks(ImportFormatResolver formatResolver, ImportWorkspace workspace) {
    this.formatResolver = formatResolver;
    this.workspace = workspace;
  }

  /**
   * Inspects, unpacks, converts and opens the files. Closing the result also closes the workspace.
   *
   * @param stdin standard input, which is read for the argument {@code -}; if empty, {@code -} is
   *     an ordinary file name
   * @param checksum the expected checksum of the first input, which must be a file or standard
   *     input
   * @throws CommandFailure if a file is refused, or cannot be converted
   */
  public static ImportSourceDisks open(
      List<? extends DiskInput> inputs,
      ImportFormatResolver formatResolver,
      ImportWorkspace workspace,
      Optional<StdinDisk> stdin,
      Optional<Checksum> checksum)
      throws IOException, InterruptedException, CommandFailure {
    ImportSourceDisks sourceDisks = new ImportSourceDisks(formatResolver, workspace);
    try {
      for (DiskInput input : inputs) {
        if (input instanceof DiskInput.FromFile file) {
          sourceDisks.add(
              file,
              file.path().equals(StdinDisk.ARGUMENT) ? stdin : Optional.empty(),
              sourceDisks.disks.isEmpty() ? checksum : Optional.empty());
        } else {
          sourceDisks.add(((DiskInput.FromNbd) input).address());
        }
      }
      return sourceDisks;
    } catch (IOException | InterruptedException | CommandFailure e) {
      sourceDisks.close();
      throw e;
    }
  }

  public List<LocalDisk> disks() {
    return List.copyOf(disks);
  }

  /**
   * Returns the local files that hold the raw disks, valid until this object is closed. Disks read
   * over NBD are omitted. Call it only once, because it converts the disks that are read in place.
   *
   * @throws CommandFailure if such a disk cannot be converted
   */
  public List<RawDisk> files() throws IOException, InterruptedException, CommandFailure {
    List<RawDisk> files = new ArrayList<>();
    try {
      for (RawFile file : rawFiles) {
        files.add(file.get());
      }
    } catch (ImageRefusedException e) {
      throw CommandFailure.refused(String.valueOf(e.getMessage()), e);
    }
    return files;
  }

  /**
   * Returns the firmware and the operating system that the first input declares, if it is an OVA.
   */
  public BootFindings declaredFindings() {
    return declaredFindings;
  }

  /**
   * Returns the checksum of the first disk if its file is read in place, so that hashing must still
   * verify it.
   */
  public Optional<ExpectedChecksum> unverifiedChecksum() {
    return unverifiedChecksum;
  }

  private void add(NbdAddress address) throws IOException, InterruptedException, CommandFailure {
    try {
      NbdSourceDisk export = new NbdSourceDisk(address);
      disks.add(export);
      formatResolver.inspect(export);
    } catch (ImageRefusedException e) {
      throw CommandFailure.refused("%s: %s".formatted(address, e.getMessage()), e);
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw CommandFailure.failed(String.valueOf(e.getMessage()), e);
    }
  }

  private void add(
      DiskInput.FromFile source, Optional<StdinDisk> stdin, Optional<Checksum> checksum)
      throws IOException, InterruptedException, CommandFailure {
    Path file = source.path();
    String displayName = stdin.isPresent() ? StdinDisk.DISPLAY_NAME : file.toString();
    if (stdin.isEmpty() && displayName.equals(StdinDisk.DISPLAY_NAME)) {
      displayName = "./" + displayName; // The format rules must not mistake this file for the pipe.
    }
    try {
      if (stdin.isPresent()) {
        // Check for QEMU's lock here too: standard input may be redirected from a disk file that a
        // VM is writing.
        if (Files.isReadable(STANDARD_INPUT)) {
          QemuImageLock.requireNoWriter(STANDARD_INPUT, STANDARD_INPUT);
        }
        add(stdin.get().saveIn(workspace, checksum), displayName);
        return;
      }
      DiskFile.Identity identity = DiskFile.Identity.of(file);
      SymlinkSafeFile input = SymlinkSafeFile.of(file);
      openFiles.add(input);
      QemuImageLock.requireNoWriter(input.path(), file);
      if (DiskFileRange.isBlockDevice(file) && BlockDevice.isMounted(file)) {
        workspace.warn(
            "%s is mounted, so the image may lack recent writes; unmount or freeze it"
                .formatted(file));
      }
      DiskFileRange whole = DiskFileRange.whole(input.path());
      String name = displayName;
      Optional<ExpectedChecksum> expected = checksum.map(sum -> new ExpectedChecksum(sum, name));
      if (expected.isEmpty()) {
        add(whole, displayName);
      } else if (!addVerifiedQcow2(whole, expected.get())) {
        add(
            verify(whole, new ExpectedChecksum(checksum.get(), name), source.isPrivateCopy()),
            displayName);
      }
      if (!DiskFile.Identity.of(file).equals(identity)) {
        throw CommandFailure.refused("%s changed during the import".formatted(file));
      }
    } catch (ImageRefusedException e) {
      throw CommandFailure.refused("%s: %s".formatted(displayName, e.getMessage()), e);
    } catch (LocalFileException.InUse e) {
      throw CommandFailure.refused(String.valueOf(e.getMessage()), e);
    } catch (ClosedByInterruptException e) {
      throw new InterruptedException();
    } catch (NoSuchFileException | AccessDeniedException | UntrustedPathException e) {
      throw e;
    } catch (IOException e) {
      throw CommandFailure.failed(
          "cannot convert %s: %s".formatted(displayName, workspace.explain(e)), e);
    }
  }

  /**
   * Makes sure that the checksum covers the very bytes that are imported. A raw disk is verified
   * while it is hashed. A file that needs another program is copied while it is verified, because a
   * second read could return other bytes. A download is such a copy already.
   */
  private DiskFileRange verify(DiskFileRange file, ExpectedChecksum checksum, boolean isPrivateCopy)
      throws IOException, ImageRefusedException, CommandFailure {
    if (formatResolver.isReadInPlace(checksum.fileName(), new ImageInspector().detectKind(file))) {
      unverifiedChecksum = Optional.of(checksum);
      return file;
    }
    if (isPrivateCopy) {
      return file;
    }
    try (InputStream stream = workspace.read(List.of(file), "checksum", "reading")) {
      DiskFileRange copy = workspace.save(stream, Optional.of(checksum));
      checksum.require();
      return copy;
    }
  }

  /**
   * Verifies the checksum of a qcow2 file, and adds its disk so that each later read is compared
   * with the verified bytes. Returns false, and adds nothing, if the file is of another kind or
   * cannot be read in place.
   */
  private boolean addVerifiedQcow2(DiskFileRange file, ExpectedChecksum checksum)
      throws IOException, ImageRefusedException, CommandFailure {
    Optional<FileKind> kind = new ImageInspector().detectKind(file);
    String name = checksum.fileName();
    if (!kind.equals(Optional.of(FileKind.QCOW2))
        || file.sizeBytes() > VerifiedFile.MAX_BYTES
        || Compression.ofFileName(name).isPresent()
        || formatResolver.isOva(name, kind)) {
      return false;
    }
    DiskFile content = DiskFile.open(file.path(), file.sizeBytes());
    Optional<LocalDisk> disk = Optional.empty();
    try (InputStream stream = workspace.read(List.of(file), "checksum", "reading")) {
      if (formatResolver.formatOf(name, kind) == ImageFormat.QCOW2) {
        LocalDisk verified = new VerifiedFile(content, stream, checksum::update);
        checksum.require();
        var _ = formatResolver.inspect(file, ImageFormat.QCOW2);
        disk = Qcow2Disk.of(verified);
        disk.ifPresent(disks::add);
      }
      return disk.isPresent();
    } finally {
      if (disk.isEmpty()) {
        content.close();
      }
    }
  }

  private void add(DiskFileRange file, String displayName)
      throws IOException, InterruptedException, ImageRefusedException, CommandFailure {
    for (RawDisk disk : disksOf(file, displayName)) {
      rawFiles.add(() -> disk);
      disks.add(DiskFile.open(disk.file(), disk.sizeBytes()));
    }
  }

  /**
   * Adds the disk of a usual qcow2 file without converting it. Returns false for any other image.
   */
  private boolean addInPlace(InspectedImage image, String name) throws IOException {
    if (image.format() != ImageFormat.QCOW2 || image.source().offset() != 0) {
      return false;
    }
    DiskFile file = DiskFile.open(image.source().path(), image.source().sizeBytes());
    Optional<LocalDisk> disk = Optional.empty();
    try {
      disk = Qcow2Disk.of(file);
    } finally {
      if (disk.isEmpty()) {
        file.close();
      }
    }
    if (disk.isPresent()) {
      disks.add(disk.get());
      rawFiles.add(
          () -> new RawDisk(workspace.toRaw(image, name, image.sizeBytes()), image.sizeBytes()));
    }
    return disk.isPresent();
  }

  /** Returns the raw files of the disks in a file, except for one that it has added in place. */
  private List<RawDisk> disksOf(DiskFileRange file, String displayName)
      throws IOException, InterruptedException, ImageRefusedException, CommandFailure {
    String name = displayName.substring(displayName.lastIndexOf('/') + 1);
    DiskFileRange source = file;
    Optional<FileKind> kind = new ImageInspector().detectKind(source);
    if (formatResolver.isArchiveOfFiles(displayName, file, kind)) {
      return List.of(archiveOfFiles(file, name, kind.flatMap(Compression::of)));
    }
    Optional<Compression> compression = formatResolver.compression(displayName, kind);
    if (compression.isPresent()) {
      source = workspace.unpack(List.of(file), name, compression.get());
      workspace.release(file.path());
      kind = new ImageInspector().detectKind(source);
    }
    ImportFormatResolver diskResolver =
        disks.isEmpty() ? formatResolver : formatResolver.ofDataDisk(displayName, kind);
    if (diskResolver.isOva(displayName, kind)) {
      OvaArchive ova = new OvaArchive(source, workspace);
      declaredFindings = disks.isEmpty() ? ova.findings() : declaredFindings;
      return ova.disks(formatResolver);
    }
    InspectedImage image = formatResolver.inspect(source, diskResolver.formatOf(displayName, kind));
    if (image.sizeBytes() % SECTOR_BYTES != 0
        && diskResolver.format().isEmpty()
        && !name.endsWith(".raw")) {
      workspace.warn(
          "%s does not end with a whole sector, so it may be cut off or no disk".formatted(name));
    }
    return addInPlace(image, name)
        ? List.of()
        : List.of(new RawDisk(workspace.toRaw(image, name, image.sizeBytes()), image.sizeBytes()));
  }

  /**
   * Takes a tar archive of files, such as a container's template, as it is. A compressed archive is
   * unpacked only to check that it is whole.
   */
  private RawDisk archiveOfFiles(DiskFileRange file, String name, Optional<Compression> compression)
      throws IOException, InterruptedException, ImageRefusedException, CommandFailure {
    DiskFileRange tar =
        compression.isPresent() ? workspace.unpack(List.of(file), name, compression.get()) : file;
    ImageRefusedException.refuseIf(
        !formatResolver.allowsTruncated() && !TarIndex.hasEndMarker(tar),
        "the archive is cut off; get the whole file, or add --allow truncated");
    if (compression.isPresent()) {
      workspace.release(tar.path());
    }
    return new RawDisk(file.path(), file.sizeBytes());
  }

  @Override
  public void close() throws IOException {
    for (LocalDisk disk : disks) {
      disk.close();
    }
    for (SymlinkSafeFile file : openFiles) {
      file.close();
    }
    workspace.close();
  }
}
