package io.sealift.cli.command.vm;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.ImageId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Function;
import picocli.CommandLine;

/** Prints the disks of one VM, and the options that give them to libvirt or QEMU. */
record VmDiskPrinter(CommandLine.Model.CommandSpec spec, CommandOutput commandOutput) {
  private record Result(
      ImageId imageId,
      List<Listed> disks,
      List<String> libvirtSecret,
      String virtInstall,
      String qemu) {}

  private record Listed(Path file, UUID diskId) {}

  /**
   * Prints the disks and their hypervisor options. The list must start with the system disk.
   *
   * @param title gives the text that starts each disk's line
   */
  void print(List<VmDiskFile> disks, Function<VmDiskFile, String> title)
      throws IOException, CommandFailure {
    List<Listed> listedDisks = new ArrayList<>();
    List<String> secrets = new ArrayList<>();
    StringJoiner virtInstall = new StringJoiner(" ");
    StringJoiner qemu = new StringJoiner(" ");
    for (VmDiskFile disk : disks) {
      UUID id = disk.content().diskId();
      Path realPath = disk.realPath();
      HypervisorDiskOptions options =
          new HypervisorDiskOptions(
              realPath,
              id,
              disk.isLinked(),
              disk.content().wrapped().map(_ -> keyCommand(realPath)));
      secrets.addAll(options.libvirtSecret());
      virtInstall.add(options.virtInstall());
      qemu.add(options.qemu(disks.indexOf(disk)));
      listedDisks.add(new Listed(realPath, id));
      commandOutput.line(
          "%s: %s%s"
              .formatted(
                  title.apply(disk),
                  options.keyCommand().isEmpty() ? "not encrypted" : "encrypted",
                  options.isLinked() ? ", linked" : ""));
    }
    commandOutput.result(
        new Result(
            disks.get(0).content().imageId(),
            listedDisks,
            secrets,
            virtInstall.toString(),
            qemu.toString()));
    printSection("Give the passphrase to libvirt:", secrets);
    printSection("Options for virt-install --import:", List.of(virtInstall.toString()));
    printSection("Options for QEMU, in bash:", List.of(qemu.toString()));
  }

  private void printSection(String heading, List<String> lines) {
    if (!lines.isEmpty()) {
      commandOutput.line("");
      commandOutput.line(heading);
      lines.forEach(line -> commandOutput.line("  " + line));
    }
  }

  /**
   * Returns the {@code disk key} command line, with the options that select the current cluster.
   */
  private String keyCommand(Path disk) {
    return CommandHintFormatter.of(spec).command("disk key", disk);
  }
}
