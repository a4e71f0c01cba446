package io.sealift.cli.command.vm;

import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ImageJson.ImageHold;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.UntrustedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code disk detach}: removes the hold of a linked disk. It changes no file. */
@Command(
    name = "detach",
    description = {
      "Remove a linked disk's hold on its image. The VM may run.",
      "First copy the image into the disk, for example with 'virsh blockpull'."
    })
public final class DiskDetachCommand extends ClientCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "The disk. FILE.key must be next to it.")
  private @Nullable Path file;

  @Option(names = "--force", description = "Also if the disk is deleted, or still needs the image.")
  private boolean force;

  @Option(names = "--image", paramLabel = "ID", description = "With --hold: the id of the image.")
  private @Nullable String imageId;

  @Option(
      names = "--hold",
      paramLabel = "ID",
      description = "In place of FILE, if the disk or its host is gone: a hold from 'image show'.")
  private @Nullable String holdId;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    DiskHoldClient holdClient = new DiskHoldClient(client);
    if (file != null && imageId == null && holdId == null) {
      detach(holdClient, VmDiskFile.read(file));
    } else if (file == null && imageId != null && holdId != null) {
      if (!imageId.matches("m-[a-z0-9]+") || !holdId.matches("h-[a-z0-9]+")) {
        throw CommandFailure.usage("--image and --hold need the ids from 'image show'");
      }
      remove(holdClient, imageId, holdId);
    } else {
      throw CommandFailure.usage("give either FILE, or --image and --hold");
    }
  }

  private void detach(DiskHoldClient holdClient, VmDiskFile disk)
      throws IOException, InterruptedException, CommandFailure {
    if (!force) {
      requireIndependent(disk);
    }
    String image = disk.content().imageId().value();
    List<ImageHold> matchingHolds =
        holdClient
            .findHolds(disk)
            .orElseThrow(() ->
                CommandFailure.notFound(
                    "there is no image %s for this access key; a deleted image has no holds"
                        .formatted(image)));
    for (ImageHold hold : matchingHolds) {
      if (DiskHoldClient.isHoldOf(disk, hold)) {
        remove(holdClient, image, hold.holdId());
        return;
      }
    }
    if (!matchingHolds.isEmpty()) {
      throw CommandFailure.refused(
              "the hold is for a disk that was at %s"
                  .formatted(UntrustedText.value(DiskHoldClient.locationOf(matchingHolds.get(0)))))
          .with(
              Remedy.of(
                  "if that disk is gone, run",
                  "disk detach",
                  "--image",
                  image,
                  "--hold",
                  matchingHolds.get(0).holdId()));
    }
    commandOutput.result(Map.of("imageId", image));
    commandOutput.line(disk.path() + " holds no image");
  }

  private static void requireIndependent(VmDiskFile disk) throws IOException, CommandFailure {
    if (Files.notExists(disk.path())) {
      throw CommandFailure.notFound(
          "no such file: %s; if you deleted the disk, add --force".formatted(disk.path()));
    }
    if (disk.isLinked()) {
      throw CommandFailure.refused(
          "%s still has a backing file; run 'virsh blockpull VM %s --wait' or QEMU's block-stream first"
              .formatted(disk.path(), disk.realPath()));
    }
  }

  private void remove(DiskHoldClient holdClient, String image, String hold)
      throws IOException, InterruptedException {
    holdClient.remove(image, hold);
    commandOutput.result(Map.of("imageId", image, "holdId", hold));
    commandOutput.line("removed hold %s of image %s".formatted(hold, image));
  }
}
