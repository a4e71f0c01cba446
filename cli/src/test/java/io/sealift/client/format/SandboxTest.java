package io.sealift.client.format;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.runtime.file.TemporaryFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SandboxTest {
  private static final long MEMORY_BYTES = 1L << 30;
  @TempDir Path directory;
  private Path input;
  private Path output;

  @BeforeEach
  void makeFiles() throws IOException {
    input = Files.writeString(directory.resolve("input"), "input");
    output = Files.createFile(directory.resolve("output"));
  }

  /** The script simulates a defect in a parser. It gets its input as $1 and its output as $2. */
  private int run(String script, long outputBytes) throws Exception {
    assumeSandbox();
    try (Sandbox sandbox = Sandbox.withBubblewrap(input)) {
      List<String> command =
          List.of("/bin/sh", "-c", script, "sh", sandbox.input(), Sandbox.OUTPUT);
      return sandbox.start(command, output, MEMORY_BYTES, outputBytes).waitFor();
    }
  }

  private String printedBy(String script) throws Exception {
    run(script, 1 << 20);
    return Files.readString(output).strip();
  }

  /** Does not ask {@link Sandbox}, so that a wrong option there fails the tests. */
  private static void assumeSandbox() throws Exception {
    requirePrograms("bwrap");
    assumeMachine(
        shell("bwrap --unshare-all --ro-bind / / --proc /proc true").waitFor() == 0,
        "bwrap does not work here");
  }

  private static Process shell(String script) throws IOException {
    return new ProcessBuilder("sh", "-c", script).start();
  }

  @Test
  void aMissingProgramIsToBeInstalled() {
    assertThat(Sandbox.whyUnusable("no-such-program", "install it"))
        .contains("no-such-program is not installed; install it");
  }

  @Test
  void aProgramThatRootDoesNotTrustIsNotCalledMissing() throws IOException {
    assumeMachine(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
    Path writableByAll = Files.setAttribute(input, "unix:mode", 0777);

    assertThat(Sandbox.whyUnusable(writableByAll.toString(), "install it").orElseThrow())
        .startsWith("root does not run " + writableByAll);
  }

  @Test
  void aProgramReadsItsInputAndWritesItsOutput() throws Exception {
    assertThat(run("cat $1 > $2", 100)).isZero();
    assertThat(output).hasContent("input");
  }

  /** As the command line converts: its temporary files have no name. */
  @Test
  void aConversionWritesAFileWithoutAName() throws Exception {
    TestImages images = new TestImages(directory);
    Path raw = images.rawDisk();
    Path image = images.converted(raw, ImageFormat.QCOW2, "compat=1.1");
    try (TemporaryFile file = TemporaryFile.create(directory)) {
      new QemuImg(true)
          .convert(new ImageInspector().inspect(image, ImageFormat.QCOW2), file.path(), () -> {});

      assertThat(Files.mismatch(raw, file.path())).isEqualTo(-1);
    }
  }

  @Test
  void itsOutputIsLimited() throws Exception {
    requirePrograms("prlimit");
    assertThat(run("cat \"$1\" > \"$2\"", 3)).isNotZero();
    assertThat(output).hasContent("inp");
  }

  @Test
  void itSeesNoOtherFile() throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "secret");
    assertThat(run("cat '%s' > \"$2\"".formatted(secret), 100)).isNotZero();
    assertThat(run("cat /etc/passwd > \"$2\"", 100)).isNotZero();
    assertThat(output).hasSize(0);
  }

  @Test
  void noProcessInTheSandboxHasAnEnvironment() throws Exception {
    assertThat(printedBy("cat /proc/[0-9]*/environ").split("\0")).containsOnly("PWD=/");
  }

  @Test
  void itHasNoCapabilities() throws Exception {
    assertThat(printedBy("grep -hE '^Cap(Prm|Eff)' /proc/[0-9]*/status").lines())
        .isNotEmpty()
        .allMatch(line -> line.matches("\\w+:\\s0+"));
  }

  @Test
  void itHasNoTerminal() throws Exception {
    // The session and its terminal. A session from outside the sandbox has the number 0.
    assertThat(printedBy("cut -d' ' -f6,7 /proc/self/stat; find /dev -type c")).matches("[1-9] 0");
  }

  @Test
  void everyMountIsReadOnly() throws Exception {
    assertThat(printedBy("mount -o remount,rw,bind /usr; cut -d' ' -f4 /proc/mounts").lines())
        .isNotEmpty()
        .allMatch(options -> options.startsWith("ro,"));
  }

  private void assertInputIsReadOnly() throws Exception {
    byte[] before = Files.readAllBytes(input);
    Object mode = Files.getPosixFilePermissions(input);
    run(
        "mount -o remount,rw,bind $1; for f in $1 /proc/[0-9]*/fd/*; do chmod 666 $f; (echo changed"
            + " 1<>$f); done",
        100);
    assertThat(Files.readAllBytes(input)).isEqualTo(before);
    assertThat(Files.getPosixFilePermissions(input)).isEqualTo(mode);
  }

  private void assertConvertsButCannotChange(Path file, ImageFormat format, Path raw)
      throws Exception {
    input = file;
    assertInputIsReadOnly();
    new QemuImg(true).convert(new ImageInspector().inspect(file, format), output, () -> {});
    assertThat(Files.mismatch(raw, output)).isEqualTo(-1);
  }

  @Test
  void itCannotChangeItsInput() throws Exception {
    assertInputIsReadOnly();
  }

  @ParameterizedTest
  @CsvSource({
    "QCOW2,compat=1.1",
    "VMDK,subformat=streamOptimized",
    "VMDK,subformat=monolithicSparse",
    "VHD,force_size=on",
    "VHDX,block_size=1M",
    "VDI,static=off"
  })
  void anInputWithoutANameIsOnlyRead(ImageFormat format, String options) throws Exception {
    TestImages images = new TestImages(directory);
    Path raw = images.rawDisk();
    try (TemporaryFile file = TemporaryFile.create(directory)) {
      Files.write(file.path(), Files.readAllBytes(images.converted(raw, format, options)));

      assertConvertsButCannotChange(file.path(), format, raw);
    }
  }

  @Test
  void aPrivateFileOfAnotherUserIsOnlyRead() throws Exception {
    TestImages images = new TestImages(directory);
    Path raw = images.rawDisk();
    Path image = images.converted(raw, ImageFormat.QCOW2, "compat=1.1");
    assumeMachine(
        shell("chown 64055:64055 '%1$s' && chmod 600 '%1$s'".formatted(image)).waitFor() == 0,
        "needs root");

    assertConvertsButCannotChange(image, ImageFormat.QCOW2, raw);
  }

  @Test
  void aBlockDeviceIsOnlyRead() throws Exception {
    TestImages images = new TestImages(directory);
    Path raw = images.rawDisk();
    Process losetup =
        shell(
            "losetup --find --show '%s'"
                .formatted(images.converted(raw, ImageFormat.QCOW2, "compat=1.1")));
    assumeMachine(losetup.waitFor() == 0, "needs a loop device");
    String device =
        new String(losetup.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    try {
      assertConvertsButCannotChange(Path.of(device), ImageFormat.QCOW2, raw);
    } finally {
      shell("losetup --detach " + device).waitFor();
    }
  }
}
