package io.sealift.cli.command.image;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.client.disk.BlockDeviceWriter;
import io.sealift.client.disk.FilePermissionCopier;
import io.sealift.client.disk.RunningVm;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** What people name as a disk: links, block devices, OVAs and standard input. */
@Tag("gate")
class ImportedFilesTest extends WithTransfers {
  private static final int SIZE = 3 << 20;

  private final byte[] bytes = new byte[SIZE];
  private Path raw;

  @BeforeEach
  void createDisk() throws Exception {
    // Letters, with zeros in the middle and data at the very end.
    Random random = new Random(3);
    for (int i = 0; i < SIZE; i++) {
      bytes[i] = (byte) (i > 100_000 && i < 2 << 20 ? 0 : 'a' + random.nextInt(26));
    }
    raw = Files.write(directory.resolve("disk.raw"), bytes);
  }

  @Test
  void aLinkIsFollowed() throws Exception {
    Path link = Files.createSymbolicLink(directory.resolve("latest.raw"), Path.of("disk.raw"));

    assertImported(importing(link.toString()));
  }

  @Test
  void aBlockDeviceIsARawDisk() throws Exception {
    String device = program("losetup", "-f", "--show", "-r", raw.toString());
    try {
      assertImported(importing(device));
    } finally {
      program("losetup", "-d", device);
    }
  }

  /** As the disk of a machine that runs: libvirt gives it a device file of its own. */
  @Test
  void aBlockDeviceThatIsWrittenDuringTheImportIsRefused() throws Exception {
    String device = program("losetup", "-f", "--show", raw.toString());
    String number = device.replaceAll("\\D", "");
    Path other = Path.of("/dev/sealift-test-" + number);
    program("mknod", other.toString(), "b", "7", number);
    agent.fault =
        request -> {
          try {
            Files.write(other, new byte[] {1}, StandardOpenOption.WRITE);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return 0;
        };
    try {
      CliRun run = importing(device);

      assertThat(run.exitCode()).isEqualTo(1);
      assertThat(run.err()).contains("changed during the import; the import was cancelled");
    } finally {
      Files.delete(other);
      program("losetup", "-d", device);
    }
  }

  @Test
  void standardInputIsADisk() {
    assertImported(importing("-"));
    assertImported(importing("-", "--size", "3MiB"));
    assertRefused(
        importing("-", "--size", "4MiB"),
        "standard input ended after 3145728 bytes, but --size is 4194304");
  }

  @Test
  @SuppressWarnings("try") // A VM only has to run.
  void theDiskOfARunningVmIsRefused() throws Exception {
    try (RunningVm vm = RunningVm.writing(raw, "raw")) {
      assertRefused(
          importing(raw.toString()),
          raw + " is in use by a VM; stop the VM, or import a snapshot of the disk");
    }
    assertThat(imports()).isEmpty();
  }

  @Test
  void theFormatOfTheSystemDiskDoesNotChangeADataDisk() throws Exception {
    requirePrograms("qemu-img");
    program("qemu-img", "convert", "-O", "qcow2", raw.toString(), raw + ".qcow2");

    CliRun run = importing(raw.toString(), "--format", "raw", "--data-disk", raw + ".qcow2");

    assertThat(stored(run.json().path("imageId").asText(), 1)).isEqualTo(bytes);
  }

  /** libvirt gives each VM its own /dev. */
  @Test
  @SuppressWarnings("try") // A VM only has to run.
  void aVmIsFoundUnderAnotherNameOfItsDevice() throws Exception {
    String device = program("losetup", "-f", "--show", raw.toString());
    Path other = Path.of(device + "-of-a-vm");
    program("cp", "-a", device, other.toString());
    try (RunningVm vm = RunningVm.writing(other, "raw")) {
      assertThat(importing(device).err()).contains("in use by a VM");
      assertThatThrownBy(() -> BlockDeviceWriter.open(Path.of(device)))
          .hasMessageContaining("in use by a VM");
    } finally {
      Files.delete(other);
      program("losetup", "-d", device);
    }
  }

  @Test
  void theFileOfALoopDeviceIsNotReplaced() throws Exception {
    String device = program("losetup", "-f", "--show", raw.toString());
    try {
      assertThatThrownBy(() -> FilePermissionCopier.check(raw))
          .hasMessageContaining("in use as " + device);
    } finally {
      program("losetup", "-d", device);
    }
  }

  @Test
  void aCompressedFileIsUnpackedWithinTheLimit() throws Exception {
    program("gzip", "-1", raw.toString());

    assertRefused(
        importing(raw + ".gz", "--max-unpacked", "2M"),
        raw + ".gz: it unpacks to more than 2.0 MiB; --max-unpacked raises the limit");
    assertImported(importing(raw + ".gz", "--format", "raw"));
  }

  @Test
  void aDiskThatEndsBeforeItsPartitionNeedsAnOption() throws Exception {
    Arrays.fill(bytes, 446, 510, (byte) 0);
    ByteBuffer.wrap(bytes)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(450, (byte) 0x83)
        .putInt(454, 2048)
        .putInt(458, 6144)
        .putShort(510, (short) 0xaa55);
    Files.write(raw, bytes);

    assertRefused(
        importing(raw.toString()),
        raw
            + ": the disk has 3145728 bytes, but its partition table needs 4194304; get the whole"
            + " file, or use image import --allow-truncated");
    assertImported(importing(raw.toString(), "--allow-truncated"));
  }

  @Test
  void whatHoldsNoDiskIsRefusedWithTheCommandThatUnpacksIt() throws Exception {
    Path tar = pack("disk.tar", "disk.raw");
    Path ova = pack("empty.ova", "disk.raw");

    assertRefused(
        importing(tar.toString()),
        "%1$s looks like tar, which cannot be imported; to get the disk: tar xf %1$s"
            .formatted(tar));
    assertRefused(
        importing(tar.toString(), "--format", "vmdk"),
        "%1$s looks like tar, which cannot be imported; to get the disk: tar xf %1$s"
            .formatted(tar));
    assertRefused(
        importing(ova.toString()),
        ova + ": it has no OVF file; unpack the archive with tar, and import the disk's file");
  }

  /** As on a full disk, or after {@code | head}. */
  @Test
  void aResultThatIsNotWrittenIsAFailure() {
    Writer full =
        new Writer() {
          @Override
          public void write(char[] text, int offset, int length) throws IOException {
            throw new IOException("No space left on device");
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    StringWriter err = new StringWriter();
    CommandLine command = CliRun.program(environment());
    command.setOut(new PrintWriter(full)).setErr(new PrintWriter(err));

    int exitCode = command.execute("image", "import", "--region=a", "--name=web", raw.toString());

    assertThat(exitCode).isEqualTo(1);
    assertThat(err.toString()).contains("done, but the result is lost: cannot write it");
  }

  private CliRun importing(String file, String... more) {
    List<String> line = new ArrayList<>(List.of("image", "import", "--json", "--region", "a"));
    line.addAll(List.of("--name", "web", "--temp-dir", directory.toString(), file));
    line.addAll(List.of(more));
    return CliRun.withInput(
        environment(), new String(bytes, US_ASCII), line.toArray(String[]::new));
  }

  private void assertImported(CliRun run) {
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(stored(run.json().path("imageId").asText(), 0)).isEqualTo(bytes);
  }

  private static void assertRefused(CliRun run, String message) {
    assertThat(run.err()).isEqualTo("sealift: %s%n".formatted(message));
    assertThat(run.exitCode()).isEqualTo(4);
  }

  private Path pack(String archive, String... files) throws Exception {
    Path path = directory.resolve(archive);
    List<String> command = new ArrayList<>(List.of("tar", "-C", directory.toString(), "-cf"));
    command.add(path.toString());
    command.addAll(Arrays.asList(files));
    program(command.toArray(String[]::new));
    return path;
  }

  /** Runs a program. Not every machine allows those that create a device. */
  private static String program(String... command) throws Exception {
    requirePrograms(command[0]);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), US_ASCII).strip();
    int exitCode = process.waitFor();
    if (List.of("losetup", "mknod", "cp").contains(command[0])) {
      assumeMachine(exitCode == 0, said);
    }
    assertThat(exitCode).as(said).isZero();
    return said;
  }
}
