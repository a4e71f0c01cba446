package io.sealift.cli.command.image;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.client.disk.RunningVm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Formats, names and rights of exported files. A segment has four blocks. */
@SuppressWarnings("try") // A VM only has to run.
@Tag("gate")
class ExportedFilesTest extends WithTransfers {
  private Path system;
  private Path raw;
  private Path qcow2;

  @BeforeEach
  void importDiskOfOddSize() throws IOException {
    system = disk("system.raw", 1_000_001, 0, 3, 9, 15);
    raw = directory.resolve("out.raw");
    qcow2 = directory.resolve("out.qcow2");
    importing(system);
  }

  private void assertQcow2Has(Path disk) throws Exception {
    shell(
        "qemu-img check -f qcow2 out.qcow2 && qemu-img compare -f qcow2 -F raw out.qcow2 " + disk);
  }

  @ParameterizedTest
  @CsvSource({
    "a.qcow2, --force, qcow2",
    "a.QCOW2, --force, qcow2",
    "a.img, --force, raw",
    "qcow2, --force, raw",
    "a.img, --format=qcow2, qcow2"
  })
  void theNameChoosesTheFormat(String name, String option, String format) throws Exception {
    exported("golden:1", directory.resolve(name), option);

    assertThat(shell("qemu-img info " + name)).contains("file format: " + format);
  }

  @ParameterizedTest
  @CsvSource({
    "a.qcow2, --format=raw, 2, contradicts",
    "a.raw, --format=qcow2, 2, contradicts",
    "a.vmdk, --force, 2, cannot write .vmdk",
    "a.vdi, --format=raw, 2, cannot write .vdi",
    "a.raw.gz, --force, 2, cannot write .gz",
    "/dev/no-such-disk, --force, 3, no such block device"
  })
  void aMisleadingNameIsRefused(String name, String option, int exitCode, String message) {
    assertEnded(exporting("golden:1", directory.resolve(name), option), exitCode, message);
    assertThat(directory.resolve(name)).doesNotExist();
  }

  @Test
  void aReplacedFileDoesNotChangeItsFormatSilently() throws Exception {
    Path file = directory.resolve("vm.img");
    exported("golden:1", file, "--format=qcow2");
    Files.createFile(directory.resolve("vm-disk1.img"));

    assertEnded(exporting("golden:1", file, "--force"), 4, "choose with --format");
    assertThat(exporting("golden:1", file, "--force", "--format=qcow2").err())
        .contains("vm-disk1.img is left from another export");
  }

  /** The block map of this disk has two pages. */
  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aThinDiskGivesASmallQcow2File(int blocks) throws Exception {
    Path thin = disk("thin.raw", 34 << 20, Arrays.copyOf(new int[] {1, 511, 512}, blocks));
    importing(thin);

    exported("golden:2", qcow2);

    assertQcow2Has(thin);
    assertThat(Files.size(qcow2)).isLessThanOrEqualTo((5L + blocks) * BLOCK);
  }

  @ParameterizedTest
  @ValueSource(strings = {"compat=1.1", "compat=0.10", "cluster_size=4096", "cluster_size=2M"})
  void anOlderQcow2FileSavesItsEqualBlocks(String options) throws Exception {
    Path disk = disk("even.raw", 1 << 20, 0, 3, 4, 15);
    shell("qemu-img convert -O qcow2 -o %s even.raw out.qcow2".formatted(options));
    change(disk, 1);
    importing(disk);

    assertThat(exported("golden:2", qcow2, "--force", "--transfer=plain")).isEqualTo(BLOCK);
    assertQcow2Has(disk);
  }

  @Test
  void aContinuedQcow2ExportRepairsTablesDataAndPadding() throws Exception {
    Path whole = directory.resolve("whole.qcow2");
    int all = exported("golden:1", whole, "--transfer=plain");
    interruptAt(agent.requests.get() + 3);
    assertEnded(exporting("golden:1", qcow2, "--connections=1"), 130, "to continue");
    agent.fault = n -> 0;
    Path part = directory.resolve("out.qcow2.part");
    byte[] bytes = Files.readAllBytes(part);
    Arrays.fill(bytes, 0, 5 * BLOCK + 1, (byte) 7);
    bytes[bytes.length - 1] = 7;
    Files.write(part, bytes);

    assertThat(exported("golden:1", qcow2, "--transfer=plain")).isEqualTo(all - BLOCK);
    assertThat(Files.mismatch(whole, qcow2)).isEqualTo(-1);
    assertQcow2Has(system);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "qcow2"})
  void aStreamHasTheBytesOfTheFileAlsoAfterABrokenConnection(String format) throws Exception {
    Path file = directory.resolve("out." + format);
    exported("golden:1", file);
    int broken = agent.requests.get() + 3;
    agent.fault = n -> n == broken ? -1 : 0;

    Path errors = directory.resolve("errors");
    Process command =
        process("LC_ALL=C", "image", "export", "golden:1", "-o", "-", "--format", format)
            .redirectError(errors.toFile())
            .start();

    assertThat(Arrays.mismatch(command.getInputStream().readAllBytes(), Files.readAllBytes(file)))
        .as(Files.readString(errors))
        .isEqualTo(-1);
    assertThat(command.waitFor()).isZero();
  }

  private Path importTwoDisks() throws IOException {
    Path data = disk("data.raw", 300_001, 2);
    importing(system, "--data-disk", data.toString());
    return data;
  }

  @Test
  void noFileIsReplacedUntilAllDisksAreComplete() throws IOException {
    Path data = importTwoDisks();
    Files.writeString(raw, "older");
    interruptAt(agent.requests.get() + 4);
    assertEnded(exporting("golden:2", raw, "--force"), 130, "to continue");
    assertThat(raw).hasContent("older");
    agent.fault = n -> 0;

    assertThat(exported("golden:2", raw, "--force", "--transfer=plain")).isEqualTo(BLOCK);
    assertThat(raw).hasSameBinaryContentAs(system);
    assertThat(directory.resolve("out-disk1.raw")).hasSameBinaryContentAs(data);
  }

  @Test
  void oneOfSeveralDisksCanBeChosen() throws IOException {
    Path data = importTwoDisks();
    Files.writeString(directory.resolve("out-disk1.raw"), "another file");

    assertEnded(exporting("golden:2", raw), 4, "out-disk1.raw exists");
    assertEnded(run("image export golden:2 -o -"), 2, "has 2 disks");
    exported("golden:2", raw, "--disk=1");
    assertThat(raw).hasSameBinaryContentAs(data);
  }

  @Test
  void aNewFileIsPrivate() throws Exception {
    exported("golden:1", raw);

    assertThat(shell("stat -c %a out.raw")).isEqualTo("600");
  }

  @Test
  void aReplacedFileKeepsItsOwnerAndMode() throws Exception {
    String before =
        shell(
            "touch out.raw; chmod 640 out.raw; chown -f 64055:64056 out.raw; stat -c %a,%u,%g"
                + " out.raw");

    exported("golden:1", raw, "--force");

    assertThat(shell("stat -c %a,%u,%g out.raw")).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"u:64055:rw,g::- out.raw", "d:u:64055:rw ."})
  void aReplacedFileKeepsItsAccessList(String change) throws Exception {
    String before = shell("touch out.raw && setfacl -m %s && getfacl out.raw".formatted(change));

    exported("golden:1", raw, "--force");

    assertThat(shell("getfacl out.raw")).isEqualTo(before);
  }

  @Test
  void aFileThatAnybodyCouldPlaceDoesNotGetTheDisk() throws Exception {
    assumeMachine(shell("id -u").equals("0"), "needs root");
    shell("chmod 1777 . && touch out.raw && chown 64055 out.raw");

    assertEnded(exporting("golden:1", raw, "--force"), 2, "root does not trust");
  }

  @Test
  void theDiskOfARunningVmIsNotReplaced() throws IOException {
    exported("golden:1", qcow2);

    try (RunningVm vm = RunningVm.writing(qcow2, "qcow2")) {
      assertEnded(exporting("golden:1", qcow2, "--force"), 4, "in use by a VM");
    }
    assertThat(leftOf(qcow2)).isEmpty();
  }

  @Test
  void aVmThatAppearsDuringTheExportKeepsItsDisk() throws IOException {
    Path used = disk("used.raw", BLOCK);
    try (RunningVm vm = RunningVm.writing(used, "raw")) {
      int first = agent.requests.get() + 1;
      agent.fault = n -> n != first || used.toFile().renameTo(raw.toFile()) ? 0 : 422;

      assertEnded(exporting("golden:1", raw, "--force"), 4, "in use by a VM");
    }
    assertThat(raw).hasSize(BLOCK);
  }

  @Test
  void theCoordinatorExplainsAnImageWithoutDisks() {
    proxy.alter("GET /v1/lookup", found -> found.withObject("/image").putArray("disks"));
    proxy.refuse("POST /v1/images/.*/download", 409, 1);

    CliRun run = exporting("golden:1", raw, "--disk=0");

    assertThat(run.exitCode()).as(run.err()).isEqualTo(4);
    assertThat(run.err()).doesNotContain("has no disk");
  }
}
