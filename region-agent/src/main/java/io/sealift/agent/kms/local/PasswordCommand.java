package io.sealift.agent.kms.local;

import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.Subprocesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Runs a program that prints the key ring's passwords. Its output is never logged. */
final class PasswordCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private PasswordCommand() {}

  /**
   * Returns the content of a systemd credential. Outside a service, for example in {@code sudo
   * sealift backup}, it is read from {@code /etc/credstore} or {@code /etc/credstore.encrypted}.
   *
   * @param directory the value of {@code CREDENTIALS_DIRECTORY}
   */
  static byte[] loadCredential(String name, Optional<String> directory) throws IOException {
    if (name.contains("/")) {
      throw new IOException("keys.password.credential must be a name, and not a path");
    }
    return EffectiveUser.asRoot(() -> readCredential(name, directory));
  }

  private static byte[] readCredential(String name, Optional<String> directory) throws IOException {
    Path unencrypted = Path.of(directory.orElse("/etc/credstore"), name);
    if (Files.isReadable(unencrypted)) {
      return Files.readAllBytes(unencrypted);
    }
    Path encrypted = Path.of("/etc/credstore.encrypted", name);
    if (Files.isReadable(encrypted)) {
      return run("systemd-creds", "systemd-creds", "decrypt", encrypted.toString(), "-");
    }
    throw new IOException(
        "the credential %1$s is missing: add LoadCredential=%1$s to the service".formatted(name));
  }

  /**
   * Runs the command and returns its standard output. Error messages call the command {@code name}.
   */
  static byte[] run(String name, String... command) throws IOException {
    // A password manager may need secret environment variables, so hide only Sealift's own.
    // After a switch from root to the service user, hide all: that user can read /proc.
    ProcessBuilder program =
        Subprocesses.builder(
                List.of(command),
                System.getenv(),
                variable ->
                    !((EffectiveUser.isSwitched() || variable.startsWith("SEALIFT_"))
                        && Subprocesses.isSecret(variable)))
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    Subprocesses.Result result = Subprocesses.run(name, program, TIMEOUT);
    if (result.exitCode() != 0) {
      throw new IOException("%s ended with exit code %d".formatted(name, result.exitCode()));
    }
    return result.output();
  }
}
