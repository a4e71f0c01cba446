package io.sealift.cli.command.vm;

import io.sealift.cli.command.CommandErrorHandler;
import io.sealift.client.ImageNames;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.nbd.NbdClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.serve.ImageNbdExports;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The qcow2 backing file of a linked disk: an NBD export of a running {@code sealift image serve}.
 */
record BackingFile(NbdAddress export, long sizeBytes) {
  private static final int SECTOR_BYTES = 512;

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
      return Optional.of(CommandErrorHandler.message(e));
    }
  }
}
