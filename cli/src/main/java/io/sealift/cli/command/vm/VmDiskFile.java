package io.sealift.cli.command.vm;

import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.UpgradeNeededException;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.ImageId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.HostApi.DiskKey;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.SidecarPath;
import io.sealift.runtime.json.UnknownFieldPreserver;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * A VM's qcow2 file, and the metadata in its sidecar file {@code FILE.key}. The sidecar file is not
 * secret, because it holds the passphrase only in encrypted form.
 *
 * @param path the qcow2 file's path as the user typed it
 */
record VmDiskFile(Path path, KeyFile content) {

  private static final JsonMessageCodec<KeyFile> CODEC = JsonMessageCodec.lenient(KeyFile.class);
  private static final int MAX_KEY_FILE_BYTES = 16 << 10;

  /**
   * The JSON content of {@code FILE.key}.
   *
   * @param diskId also the UUID of the disk's secret in libvirt
   * @param image the version, as {@code web:7}
   * @param digest the disk digest of the backing file; empty unless the disk is linked
   * @param wrapped the wrapped passphrase, as the site gave it; empty for a plain disk
   */
  record KeyFile(
      UUID diskId,
      ImageId imageId,
      String image,
      String region,
      Optional<DiskDigest> digest,
      Optional<DiskKey> wrapped) {}

  /**
   * Returns the path of a VM's disk {@code diskIndex}: {@code NAME.qcow2} for the system disk (0),
   * then {@code NAME-disk1.qcow2}, and so on.
   */
  static Path pathOf(Path systemDisk, int diskIndex) {
    return Path.of(
        ImageNames.diskName(systemDisk.toString().replaceFirst("\\.qcow2$", ""), diskIndex)
            + ".qcow2");
  }

  static Path keyFileOf(Path disk) {
    return SidecarPath.of(disk, ".key");
  }

  /** Reads the key file of a disk. The disk itself may be missing or unreadable. */
  static VmDiskFile read(Path disk) throws IOException, CommandFailure {
    Path file = keyFileOf(disk);
    try (InputStream input = SymlinkSafeFile.newInputStream(file)) {
      return new VmDiskFile(disk, CODEC.decode(input.readNBytes(MAX_KEY_FILE_BYTES)));
    } catch (NoSuchFileException e) {
      throw CommandFailure.notFound(
          "no such file: %s; 'disk create' writes it, and it must stay next to the disk"
              .formatted(file),
          e);
    } catch (MessageFormatException e) {
      Optional<NewerReleaseException> newer = NewerReleaseException.findIn(e);
      if (newer.isPresent()) {
        throw UpgradeNeededException.toRead(file, newer.get());
      }
      throw CommandFailure.refused(
          "%s is not the key file of a disk: %s".formatted(file, e.getMessage()), e);
    }
  }

  /**
   * Reads the key file, or else its copy in the disk. The copy names the image from the disk's
   * creation, so it must not be used for holds.
   */
  static VmDiskFile readOrRecover(Path disk) throws IOException, CommandFailure {
    if (Files.notExists(keyFileOf(disk)) && Files.exists(disk)) {
      try (InputStream input = SymlinkSafeFile.newInputStream(disk)) {
        Optional<byte[]> copy = EmbeddedKeyFile.read(input);
        if (copy.isPresent()) {
          return new VmDiskFile(disk, CODEC.decode(copy.get()));
        }
      } catch (MessageFormatException e) {
        throw CommandFailure.refused(
            "%s is missing, and its copy in the disk is unreadable: %s"
                .formatted(keyFileOf(disk), e.getMessage()),
            e);
      }
    }
    return read(disk);
  }

  /** Copies the key file into the new disk, if the disk cannot be read without it. */
  void embedKeyFile(FileChannel newDisk) throws IOException {
    if (content.wrapped().isPresent()) {
      EmbeddedKeyFile.write(newDisk, CODEC.encode(content));
    }
  }

  /**
   * Writes {@code FILE.key} next to the disk, whose path the caller must have reserved. Returns
   * false if that file exists already.
   */
  boolean createKeyFile() throws IOException {
    if (Files.exists(keyFileOf(path), LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    AtomicFile.writeShared(keyFileOf(path), CODEC.encode(content));
    return true;
  }

  /**
   * Atomically rewrites {@code FILE.key} to refer to {@code image}, which is another copy of the
   * same version.
   */
  VmDiskFile moveTo(ImageJson image) throws IOException {
    KeyFile moved =
        new KeyFile(
            content.diskId(),
            image.imageId(),
            ImageNames.version(image),
            image.region().value(),
            content.digest(),
            content.wrapped());
    Path file = keyFileOf(path);
    // Keep unknown fields: a newer Sealift may need them to open the disk.
    AtomicFile.writePrivate(file, UnknownFieldPreserver.merge(Files.readAllBytes(file), moved));
    return new VmDiskFile(path, moved);
  }

  /** Returns the disk's absolute path, with the symlinks in its directory resolved. */
  Path realPath() throws IOException {
    return Directories.parentOf(path).toRealPath().resolve(path.getFileName());
  }

  /**
   * Whether the disk has a backing file. Reads the file without locking it, so this is safe while a
   * VM is running.
   */
  boolean isLinked() throws IOException, CommandFailure {
    // The qcow2 header begins with the magic number, the version and the offset of the backing
    // file's name.
    int length = 2 * Long.BYTES;
    try (InputStream input = SymlinkSafeFile.newInputStream(path)) {
      ByteBuffer header = ByteBuffer.wrap(input.readNBytes(length));
      if (header.limit() < length || header.getInt() != Qcow2Layout.MAGIC) {
        throw CommandFailure.refused(path + " is not a qcow2 file");
      }
      return header.getLong(Long.BYTES) != 0;
    }
  }

  /** Asks the region to unwrap the passphrase. Empty for a plain disk. */
  Optional<String> passphrase(SiteRequestRouter sites)
      throws IOException, InterruptedException, CommandFailure {
    if (content.wrapped().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          sites
              .call(content.region(), HostApi.UNWRAP_DISK_KEY, content.wrapped().get())
              .passphrase());
    } catch (RestFailure e) {
      if (e.field().equals("wrappedKey")) {
        throw CommandFailure.refused(
            "cannot unwrap %s: it belongs to another account or cluster, was altered, or the region's key ring lacks its key"
                .formatted(keyFileOf(path)),
            e);
      }
      throw e;
    }
  }
}
