package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.requirePrograms;

import java.nio.file.Path;

/** Creates the keys of publishers. */
public final class SshKeygen {
  private SshKeygen() {}

  /**
   * Writes a key without a passphrase, and its {@code .pub} file. Skips the test without OpenSSH.
   */
  public static Path createKey(Path file) {
    requirePrograms("ssh-keygen");
    Shell.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file.toString());
    return file;
  }
}
