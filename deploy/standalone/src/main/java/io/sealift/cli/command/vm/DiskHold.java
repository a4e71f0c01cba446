package io.sealift.cli.command.vm;

import io.sealift.cli.client.RestClient;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.Printout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code disk hold}: adds the hold of an existing linked disk. */
@Command(
    name = "hold",
    description =
        "Hold a linked disk's image again: after you moved or copied the disk, or after a restore"
            + " or rebuild.")
public final class DiskHold extends ClientCommand {
  @Parameters(paramLabel = "FILE", description = "The disk. FILE.key must be next to it.")
  private Path file = Path.of("");

  /** Creates a command that finds its cluster in this environment. */
  public DiskHold(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(RestClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    VmDiskFile disk = VmDiskFile.read(file);
    if (!disk.isLinked()) {
      throw new CommandFailure(ExitCode.REFUSED, file + " has no backing file, and needs no hold");
    }
    printout.result(new DiskHolds(client).add(disk));
    printout.line("%s holds image %s".formatted(file, disk.content().imageId()));
    return ExitCode.DONE;
  }
}
