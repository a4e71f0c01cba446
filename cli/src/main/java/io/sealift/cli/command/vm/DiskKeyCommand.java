package io.sealift.cli.command.vm;

import io.sealift.cli.argument.PathConverter;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.SecretOutput;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.message.TextSanitizer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code disk key}: unwraps the passphrase of a VM's disk. */
@Command(
    name = "key",
    description = "Print a disk's passphrase for libvirt or QEMU. Its key must be enabled.")
public final class DiskKeyCommand extends ClientCommand {
  @Parameters(
      paramLabel = "FILE",
      description = "The disk.",
      converter = PathConverter.Unrestricted.class)
  private Path file = Path.of("");

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String passphrase =
        VmDiskFile.readOrRecover(file)
            .passphrase(siteRouter(client))
            .orElseThrow(() ->
                CommandFailure.refused(file + " was created with --plain, and has no passphrase"));
    SecretOutput.protect(messages());
    commandOutput.result(Map.of("passphrase", passphrase));
    if (!commandOutput.asJson()) {
      // Print no newline, because QEMU and libvirt would take it as part of the passphrase.
      spec().commandLine().getOut().append(TextSanitizer.printable(passphrase)).flush();
    }
  }
}
