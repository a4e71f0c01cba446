package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script of {@code sealift-tpm}, with a directory that belongs to another user than root. */
@Tag("gate")
class TpmServiceTest {
  private static final String PASSWORD = "open-sesame\n";

  @TempDir Path work;
  private TpmMachine machine;

  @BeforeEach
  void aSiteWithAPlainPassword() throws IOException {
    machine = new TpmMachine(work.resolve("tpm"), Files.createDirectory(work.resolve("key-ring")));
    Files.writeString(machine.password(), PASSWORD);
    Shell.run("chmod", "755", work.toString());
    Shell.run("chown", "-R", "nobody:", machine.passwordDirectory().toString());
    assertThat(machine.boot()).isZero();
  }

  private void confirmBackup() throws IOException {
    Files.writeString(
        machine.receipt(),
        Shell.run(Map.of(), "stat", "-c", "%i %Y", machine.password().toString()));
  }

  private void bind() throws IOException {
    confirmBackup();
    assertThat(machine.runService()).isZero();
    assertThat(machine.password()).isSymbolicLink();
  }

  private void assertPlain(String password) {
    assertThat(Files.isSymbolicLink(machine.password())).isFalse();
    assertThat(machine.password()).hasContent(password);
  }

  @Test
  void aPasswordWithoutABackupStaysAPlainFile() throws IOException {
    assertThat(machine.boot()).isZero();

    assertPlain(PASSWORD);
  }

  @Test
  void aPasswordThatIsNewerThanItsBackupStaysAPlainFile() throws IOException {
    confirmBackup();
    Path newer = Files.writeString(work.resolve("newer"), "newer\n");
    Files.move(newer, machine.password(), StandardCopyOption.REPLACE_EXISTING);

    assertThat(machine.runService()).isZero();

    assertPlain("newer\n");
  }

  @Test
  void bindingOverwritesThePlainFile() throws IOException {
    Path sameBlocks = Files.createLink(work.resolve("blocks"), machine.password());

    bind();

    assertThat(
            Shell.exitCode(
                "grep",
                "-r",
                "sesame",
                sameBlocks.toString(),
                machine.passwordDirectory().toString()))
        .isOne();
    assertThat(Shell.run(Map.of(), "stat", "-L", "-c", "%U %a", machine.password().toString()))
        .isEqualTo("nobody 600\n");
  }

  @Test
  void anUpdateOfTheFirmwareOrTheKernelLocksNobodyOut() throws IOException {
    bind();

    assertThat(
            machine.boot(
                "for pcr in $(seq 0 16) 23; do tpm2_pcrextend $pcr:sha256=$(printf %064d 1); done"))
        .isZero();

    assertThat(machine.password()).hasContent(PASSWORD);
  }

  @Test
  void theDiskDoesNotOpenInAnotherMachine() throws IOException {
    bind();
    Shell.run("rm", "-r", machine.hardware().toString());

    assertThat(machine.boot()).isOne();

    assertThat(Files.exists(machine.password())).isFalse();
  }

  @Test
  void aTpmThatDoesNotAnswerLeavesThePlainFile() throws IOException {
    confirmBackup();

    assertThat(machine.runServiceWith("swtpm:path=" + work.resolve("no-socket"))).isEqualTo(2);

    assertPlain(PASSWORD);
  }

  @Test
  void aTpmThatIsClearedDuringTheBindingLeavesThePlainFile() throws IOException {
    confirmBackup();
    Path wrapper =
        Files.createDirectory(machine.hardware().resolve("bin")).resolve("systemd-creds");
    Files.writeString(
        wrapper,
        """
        #!/bin/sh
        [ "$1" != decrypt ] || tpm2_clear -c platform --tcti "$SYSTEMD_TPM2_DEVICE"
        PATH=${PATH#*:} exec systemd-creds "$@"
        """);
    Shell.run("chmod", "+x", wrapper.toString());

    assertThat(machine.runService()).isEqualTo(2);

    assertPlain(PASSWORD);
  }

  @Test
  void aPasswordThatIsWrittenThroughTheLinkSurvivesABoot() throws IOException {
    bind();
    Files.writeString(machine.password(), "edited\n");

    assertThat(machine.runService()).isZero();
    assertThat(machine.boot()).isZero();

    assertPlain("edited\n");
  }

  @Test
  void aBindingThatWasInterruptedIsFinished() throws IOException {
    Files.createLink(machine.passwordDirectory().resolve("password.unbound"), machine.password());

    bind();

    assertThat(machine.boot()).isZero();
    assertThat(machine.password()).hasContent(PASSWORD);
  }
}
