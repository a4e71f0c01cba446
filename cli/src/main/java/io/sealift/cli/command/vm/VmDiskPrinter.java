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
record VmDiskPrinter(CommandLine.Model.CommandSpec spec, CommandOutput printout) {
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
    List<Listed> listed = new ArrayList<>();
    List<String> secrets = new ArrayList<>();
    StringJoiner virtInstall = new StringJoiner(" ");
    StringJoiner qemu = new StringJoiner(" ");
    for (VmDiskFile disk : disks) {
      UUID id = disk.content().diskId();
      Path place = disk.place();
      HypervisorDiskOptions options =
          new HypervisorDiskOptions(
              place, id, disk.isLinked(), disk.content().wrapped().map(any -> keyCommand(place)));
      secrets.addAll(options.libvirtSecret());
      virtInstall.add(options.virtInstall());
      qemu.add(options.qemu(disks.indexOf(disk)));
      listed.add(new Listed(place, id));
      printout.line(
          "%s: %s%s"
              .formatted(
                  title.apply(disk),
                  options.keyCommand().isEmpty() ? "not encrypted" : "encrypted",
                  options.isLinked() ? ", linked" : ""));
    }
    printout.result(
        new Result(
            disks.get(0).content().imageId(),
            listed,
            secrets,
            virtInstall.toString(),
            qemu.toString()));
    section("Give the passphrase to libvirt:", secrets);
    section("Options for virt-install --import:", List.of(virtInstall.toString()));
    section("Options for QEMU, in bash:", List.of(qemu.toString()));
  }

  private void section(String heading, List<String> lines) {
    if (!lines.isEmpty()) {
      printout.line("");
      printout.line(heading);
      lines.forEach(line -> printout.line("  " + line));
    }
  }

  /**
   * Returns the {@code disk key} command line, with the options that select the current cluster.
   */
  private String keyCommand(Path disk) {
    return CommandHintFormatter.of(spec).command("disk key", disk);
  }
}
