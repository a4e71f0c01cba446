package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;

/**
 * A machine whose TPM is {@code swtpm}. It runs the script of the service {@code sealift-tpm}.
 *
 * @param hardware has the TPM's state, the directory that stands for {@code /run}, and optional
 *     wrappers of programs in {@code bin}
 */
record TpmMachine(Path hardware, Path passwordDirectory) {
  private static final String SCRIPT = Path.of("../../deploy/dist/tpm").toAbsolutePath().toString();

  TpmMachine {
    requirePrograms("swtpm", "systemd-creds", "tpm2_shutdown");
    assumeMachine(
        System.getProperty("user.name").equals("root"), "only root can use systemd-creds");
  }

  Path password() {
    return passwordDirectory.resolve("password");
  }

  Path receipt() {
    return passwordDirectory.resolve("password.backed-up");
  }

  /** Empties the memory, and runs the service after these commands of the firmware. */
  int boot(String... firmware) throws IOException {
    Shell.run("rm", "-rf", hardware.resolve("run").toString());
    return runService(firmware);
  }

  /** Clears the TPM as the firmware's menu does, and boots. */
  int bootWithClearedTpm() throws IOException {
    return boot("tpm2_clear -c platform");
  }

  /** Runs the service, and returns its exit code. */
  int runService(String... before) throws IOException {
    // Without the kernel's resource manager, a TPM that kept running would run out of sessions.
    Path socket = Files.createDirectories(hardware).resolve("socket");
    Files.deleteIfExists(socket);
    Process tpm =
        new ProcessBuilder(
                "swtpm socket --tpm2 --tpmstate dir=. --server type=unixio,path=socket --ctrl type=unixio,path=socket.ctrl --flags not-need-init,startup-clear"
                    .split(" ", -1))
            .directory(hardware.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      Awaitility.await()
          .pollInterval(Duration.ofMillis(20))
          .until(() -> Files.exists(socket) && Files.exists(hardware.resolve("socket.ctrl")));
      String device = "swtpm:path=" + socket;
      for (String command : before) {
        Shell.run(Map.of("TPM2TOOLS_TCTI", device), "sh", "-c", command);
      }
      int exitCode = runServiceWith(device);
      Shell.run("tpm2_shutdown", "--clear", "--tcti", device);
      return exitCode;
    } finally {
      tpm.destroy();
      tpm.onExit().join();
    }
  }

  /** Runs the service with this device in place of the TPM. */
  int runServiceWith(String device) {
    return Shell.exitCode(
        "env",
        "SYSTEMD_TPM2_DEVICE=" + device,
        "PATH=" + hardware.resolve("bin") + ":" + System.getenv("PATH"),
        SCRIPT,
        passwordDirectory.toString(),
        hardware.resolve("run").toString());
  }
}
