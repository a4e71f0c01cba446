package io.sealift.cli.command.vm;

import io.sealift.cli.argument.PathConverter;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.ImageId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code disk show}: repeats the output of {@code disk create}. It only reads local files. */
@Command(
    name = "show",
    description = "Show a VM's disks, and their commands and options for libvirt and QEMU.")
public final class DiskShowCommand extends ClientCommand {
  @Parameters(
      paramLabel = "FILE",
      description = "The system disk. Further disks of its image beside it are shown, too.",
      converter = PathConverter.Unrestricted.class)
  private Path file = Path.of("");

  @Override
  protected void run(ApiClient client) throws IOException, CommandFailure {
    List<VmDiskFile> disks = new ArrayList<>(List.of(VmDiskFile.readOrRecover(file)));
    while (Files.exists(VmDiskFile.keyFileOf(VmDiskFile.pathOf(file, disks.size())))) {
      disks.add(VmDiskFile.read(VmDiskFile.pathOf(file, disks.size())));
    }
    ImageId image = disks.get(0).content().imageId();
    disks.removeIf(disk -> !disk.content().imageId().equals(image));
    new VmDiskPrinter(spec(), commandOutput)
        .print(
            disks,
            disk ->
                "%s from %s in region %s"
                    .formatted(disk.path(), disk.content().image(), disk.content().region()));
  }
}
