package io.sealift.cli.command.image;

import io.sealift.client.format.QemuImg;
import picocli.CommandLine.Option;

/** The option of the commands that convert foreign disk files. */
public final class SandboxOption {
  @Option(
      names = "--no-sandbox",
      description = "Run qemu-img without a sandbox; only for files that you trust.")
  private boolean noSandbox;

  public QemuImg converter() {
    return new QemuImg(!noSandbox);
  }
}
