package io.sealift.cli.command.vm;

import io.sealift.cli.argument.PathConverter;
import io.sealift.cli.argument.ReadableImageLookup;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageJson.ImageHold;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code disk hold}: protects the image that an existing linked disk reads from against deletion.
 * Needed after the disk file was moved or copied, or after a restore.
 */
@Command(
    name = "hold",
    description =
        "Hold a linked disk's image again: after you moved or copied the disk, or after a restore"
            + " or rebuild.")
public final class DiskHoldCommand extends ClientCommand {
  @Parameters(paramLabel = "FILE", description = "The disk. FILE.key must be next to it.")
  private Path file = Path.of("");

  @Option(
      names = "--linked",
      paramLabel = "SOCKET",
      description =
          "First link the disk to this socket, and to the present copy of its version. Stop the VM"
              + " before.",
      converter = PathConverter.Unrestricted.class)
  private @Nullable Path socket;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    VmDiskFile disk = VmDiskFile.read(file);
    if (!disk.isLinked()) {
      throw CommandFailure.refused(file + " has no backing file, and needs no hold");
    }
    if (socket != null) {
      disk = relink(client, disk, socket);
    }
    commandOutput.result(new DiskHoldClient(client).add(disk));
    commandOutput.line("%s holds image %s".formatted(file, disk.content().imageId()));
  }

  /**
   * Points the disk's backing file to the given NBD socket, and to the region's current image of
   * the same version. Moves the disk's hold to that image. Safe to repeat after an interruption.
   */
  private VmDiskFile relink(ApiClient client, VmDiskFile disk, Path socket)
      throws IOException, InterruptedException, CommandFailure {
    ImageJson image =
        ReadableImageLookup.find(
                client, disk.content().image(), Optional.of(disk.content().region()))
            .image();
    int diskIndex =
        image.disks().stream()
            .map(imageDisk -> Optional.of(imageDisk.digest()))
            .toList()
            .indexOf(disk.content().digest());
    if (diskIndex < 0) {
      throw CommandFailure.refused(
          "%s now has other bytes than those that %s was created from; nothing was changed"
              .formatted(disk.content().image(), disk.path()));
    }
    BackingFile.at(socket, image, diskIndex)
        .replaceIn(disk.path(), disk.content().digest().orElseThrow());
    VmDiskFile moved = disk.moveTo(image);
    if (!moved.content().imageId().equals(disk.content().imageId())) {
      DiskHoldClient holdClient = new DiskHoldClient(client);
      holdClient.add(moved);
      for (ImageHold hold : holdClient.findHolds(disk).orElse(List.of())) {
        if (DiskHoldClient.isHoldOf(disk, hold)) {
          holdClient.remove(disk.content().imageId().value(), hold.holdId());
        }
      }
    }
    return moved;
  }
}
