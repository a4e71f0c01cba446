package io.sealift.cli.command.vm;

import io.sealift.client.ImageNames;
import io.sealift.client.disk.BlockDeviceWriter;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.failure.FailureClassifier;
import io.sealift.client.format.Qcow2FileWriter;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.nbd.NbdClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.serve.ImageNbdExports;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The qcow2 backing file of a linked disk: an NBD export of a running {@code sealift image serve}.
 */
record BackingFile(NbdAddress export, long sizeBytes) {
  private static final int SECTOR_BYTES = 512;

  /** The longest name of a backing file that qcow2 allows. */
  private static final int MAX_NAME_BYTES = 1023;

  private static final int MIN_HEADER_BYTES = 72;

  /** The position of the field in a qcow2 header. */
  private static final int CLUSTER_BITS = 20;

  /**
   * Returns the NBD export for disk {@code diskIndex} of the image, after checking that the socket
   * serves it.
   */
  static BackingFile at(Path socket, ImageJson image, int diskIndex) throws CommandFailure {
    NbdAddress export = new NbdAddress(ImageNbdExports.pinnedName(image, diskIndex), socket);
    long sizeBytes = image.disks().get(diskIndex).sizeBytes();
    // Require whole sectors, or QEMU 7.2 crashes when 'virsh blockpull' copies the backing file.
    if (sizeBytes % SECTOR_BYTES != 0) {
      throw CommandFailure.refused(
          "--linked: the size of %s is no multiple of 512 bytes; create the disk without --linked"
              .formatted(ImageNames.version(image)));
    }
    requireServed(export, image, sizeBytes);
    return new BackingFile(export, sizeBytes);
  }

  /**
   * Makes this export the backing file of an existing disk. The disk may come from elsewhere, so
   * {@code qemu-img} does not get it: only the name in its header is rewritten.
   *
   * @param digest the digest of this export, which the present backing file must have, too
   */
  void replaceIn(Path disk, DiskDigest digest) throws IOException, CommandFailure {
    byte[] name = Qcow2FileWriter.backingName(export).getBytes(StandardCharsets.UTF_8);
    try (SymlinkSafeFile file = SymlinkSafeFile.of(disk);
        BlockDeviceWriter writer = BlockDeviceWriter.open(file.path());
        InputStream input = Files.newInputStream(file.path())) {
      ByteBuffer header = ByteBuffer.wrap(input.readNBytes(EmbeddedKeyFile.CLUSTER_BYTES));
      int offset =
          findName(header, digest)
              .orElseThrow(() ->
                  CommandFailure.refused(
                      "%s is not linked to the version that its key file names; nothing was changed"
                          .formatted(disk)));
      int end = offset + name.length;
      if (name.length > MAX_NAME_BYTES
          || end > Math.min(EmbeddedKeyFile.CLUSTER_BYTES, 1L << header.getInt(CLUSTER_BITS))) {
        throw CommandFailure.refused("--linked: the socket's path is too long for " + disk);
      }
      ByteBuffer changed = ByteBuffer.allocate(end).put(header.limit(offset)).put(name);
      writer.update(changed.putInt(EmbeddedKeyFile.BACKING_NAME_LENGTH, name.length).flip(), 0);
      writer.sync();
    } catch (LocalFileException.InUse e) {
      throw CommandFailure.refused(disk + " is in use; stop its VM first", e);
    }
  }

  /** Returns the position of the backing file's name, if that name has the digest. */
  private static Optional<Integer> findName(ByteBuffer header, DiskDigest digest) {
    if (header.limit() < MIN_HEADER_BYTES || header.getInt(0) != Qcow2Layout.MAGIC) {
      return Optional.empty();
    }
    long offset = header.getLong(EmbeddedKeyFile.BACKING_NAME_OFFSET);
    int length = header.getInt(EmbeddedKeyFile.BACKING_NAME_LENGTH);
    boolean isFound =
        offset >= MIN_HEADER_BYTES
            && length > 0
            && offset <= header.limit() - length
            && StandardCharsets.UTF_8
                .decode(header.slice((int) offset, length))
                .toString()
                .contains(digest.toString());
    return isFound ? Optional.of((int) offset) : Optional.empty();
  }

  private static void requireServed(NbdAddress export, ImageJson image, long sizeBytes)
      throws CommandFailure {
    // Also request the nonexistent export "none". Sealift's server refuses it, so a server that
    // accepts it is another program, which ignores export names.
    Optional<String> problem =
        probeExport(export, sizeBytes)
            .or(() ->
                probeExport(new NbdAddress("none", export.socket()), sizeBytes).isPresent()
                    ? Optional.empty()
                    : Optional.of("it belongs to another program"));
    if (problem.isPresent()) {
      throw CommandFailure.refused(
              "--linked: %s does not serve %s (%s)"
                  .formatted(export.socket(), ImageNames.version(image), problem.get()))
          .with(
              Remedy.of(
                  "use the socket of",
                  "image serve",
                  "--region",
                  image.region(),
                  "--socket",
                  "PATH"));
    }
  }

  /**
   * Connects to the NBD export, and returns why it is unusable, or empty if it works. There is no
   * timeout, because the server may have to wait for the source region of a running copy.
   */
  private static Optional<String> probeExport(NbdAddress export, long sizeBytes) {
    try (SymlinkSafeFile socket = SymlinkSafeFile.of(export.socket().toAbsolutePath());
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket.path()))) {
      NbdClient client = NbdClient.open(channel, export.export());
      client.disconnect();
      return client.isReadOnly() && client.sizeBytes() == sizeBytes
          ? Optional.empty()
          : Optional.of("it has another disk");
    } catch (IOException e) {
      return Optional.of(FailureClassifier.message(e));
    }
  }
}
