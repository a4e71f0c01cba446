package io.sealift.cli.command.image;

import io.sealift.cli.command.InterruptibleCommand;
import io.sealift.client.input.DiskInput;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.transfer.HashedDisk;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImportRequest;
import java.io.IOException;
import java.util.List;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code image digest}: prints the digest that an import of the same files would get. */
@Command(
    name = "digest",
    description = {
      "Print the digest of a disk image file. Needs no cluster.",
      "It depends only on the bytes of the disks, so a raw file and its qcow2 have the same digest."
          + " Compare it with 'image show', or use it as web@DIGEST."
    })
public final class ImageDigestCommand extends InterruptibleCommand {
  @Parameters(
      paramLabel = "FILE",
      description = "The system disk or an OVA, as for 'image import'.")
  private String argument = "";

  @Mixin private ImportFileOptions fileOptions;
  @Mixin private DownloadOptions downloadOptions = new DownloadOptions();

  private record Result(ImageDigest digest, List<ImportRequest.Disk> disks) {}

  /**
   * Creates the command.
   *
   * @param geometry returns the block and segment sizes for a disk size in bytes
   */
  public ImageDigestCommand(LongFunction<SnapshotGeometry> geometry) {
    this.fileOptions = new ImportFileOptions(geometry);
  }

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    DiskInput input = DiskInput.parse(argument, "FILE");
    fileOptions.check(input);
    List<HashedDisk> disks;
    try (ImportInput importInput =
            downloadOptions.resolve(
                input,
                environment(),
                () -> fileOptions.downloadDirectory(environment()),
                messages());
        ProgressDisplay display = progress()) {
      disks = fileOptions.hash(importInput, input(), display, messages());
    }
    ImageDigest digest = HashedDisk.digest(disks);
    commandOutput.result(new Result(digest, disks.stream().map(HashedDisk::description).toList()));
    commandOutput.line(digest + "  " + input.fileName().orElse("-"));
  }
}
