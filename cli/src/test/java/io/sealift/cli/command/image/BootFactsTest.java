package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.volume.DiskInspection;
import io.sealift.client.volume.FirmwareDetector;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an import inherits, recognises and refuses. The partition tables are those of sfdisk. */
@Tag("gate")
class BootFactsTest extends WithTransfers {
  private static final String EFI = "label: gpt;,1M,U;,,L";
  private static final String LINUX = "label: dos;,,L";

  private static final String WINDOWS = "label: gpt;,1M,U;,1M,E3C9E316-0B5C-4DB8-817D-F92DF00215AE";

  private int files;

  /** Each disk has other bytes. A semicolon separates the lines of the table. */
  private Path partitioned(String table, boolean hasCode) throws Exception {
    Path file = disk(files++ + ".raw", 4 << 20, 9);
    shell("echo '%s' | PATH=$PATH:/sbin sfdisk -q %s".formatted(table.replace(';', '\n'), file));
    if (hasCode) {
      write(file, 0, (byte) 0xeb, (byte) 0x63, (byte) 0x90);
    }
    return file;
  }

  private static void write(Path file, long position, byte... bytes) throws IOException {
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.seek(position);
      disk.write(bytes);
    }
  }

  private Path plain() throws IOException {
    return disk(files++ + ".raw", 1 << 20, 0, 3);
  }

  private Path ova(Path disk, String firmware, String system) throws Exception {
    Files.writeString(
        directory.resolve("vm.ovf"),
        """
        <Envelope><References><File id="f" href="%s"/></References>
        <DiskSection><Disk diskId="d" fileRef="f" capacity="%d"/></DiskSection>
        <VirtualSystem><OperatingSystemSection osType="%s"/><Config key="firmware" value="%s"/>
        </VirtualSystem></Envelope>
        """
            .formatted(disk.getFileName(), Files.size(disk), system, firmware));
    shell("tar cf vm.ova vm.ovf " + disk.getFileName());
    return directory.resolve("vm.ova");
  }

  /** With {@code --json}, an import prints no notes. */
  private CliRun importingAsText(Path file, String... more) {
    String[] fixed = {"image", "import", "--region", "a", "--name", "golden", file.toString()};
    return CliRun.of(environment(), concat(fixed, more));
  }

  private String facts(String image) {
    JsonNode shown = json("image show " + image);
    return Stream.of("bootMode", "architecture", "platform")
        .map(field -> shown.path(field).asText("-"))
        .collect(Collectors.joining(" "));
  }

  private static String onlyFirmware(Path... paths) throws IOException, ImageRefusedException {
    List<DiskFile> disks = new ArrayList<>();
    try {
      for (Path path : paths) {
        disks.add(DiskFile.open(path, Files.size(path)));
      }
      List<DiskInspection> inspections = new ArrayList<>();
      for (DiskFile disk : disks) {
        inspections.add(new DiskInspection(BoundedImageReader.of(disk)));
      }
      return FirmwareDetector.onlyFirmware(inspections).map(Enum::name).orElse("-");
    } finally {
      for (DiskFile disk : disks) {
        disk.close();
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          label: gpt;,1M,U;,,L | false | UEFI
          label: dos;,1M,ef;,,L | false | UEFI
          label: gpt;,1M,U;,,L | true | -
          label: dos;,1M,ef;,,L | true | -
          label: gpt;,1M,21686148-6449-6E6F-744E-656564454649;,,L | true | BIOS
          label: dos;,,L | true | BIOS
          label: dos;,,L | false | -
          label: dos;,1M,e;,,L | true | -
          label: dos;,,5 | true | -
          label: dos | true | -
          label: gpt;,,EBD0A0A2-B9E5-4433-87C0-68B6B72699C7 | true | -
          """)
  void theTableAndTheBootCodeShowTheFirmware(String table, boolean hasCode, String expected)
      throws Exception {
    assertThat(onlyFirmware(partitioned(table, hasCode))).isEqualTo(expected);
  }

  @Test
  void aTableWithLargeSectorsIsRead() throws Exception {
    Path file = disk("large.raw", 8 << 20);
    // Only newer releases of sfdisk take a sector size.
    shell("printf 'g\\nn\\n\\n\\n\\nt\\n1\\nw\\n' | PATH=$PATH:/sbin fdisk -b 4096 large.raw");

    assertThat(onlyFirmware(file)).isEqualTo("UEFI");
  }

  /** The positions are in the header's length, its id of the disk, and a partition's name. */
  @ParameterizedTest
  @ValueSource(ints = {512 + 15, 512 + 56, 1024 + 60})
  void aDamagedTableIsNotUnderstood(int position) throws Exception {
    Path file = partitioned(EFI, false);
    write(file, position, (byte) ~Files.readAllBytes(file)[position]);

    assertThat(onlyFirmware(file)).isEqualTo("-");
  }

  @Test
  void aDataDiskMayHoldTheEfiPartition() throws Exception {
    Path system = partitioned(LINUX, true);

    assertThat(onlyFirmware(system, plain())).isEqualTo("BIOS");
    assertThat(onlyFirmware(system, partitioned(EFI, false))).isEqualTo("-");
  }

  @Test
  void aVersionInheritsWhatItsImportLeavesOut() throws Exception {
    importingAsText(plain(), "--boot-mode", "uefi", "--platform", "Windows Server 2022");

    assertEnded(
        importingAsText(plain()),
        0,
        "inherited from golden:1: boot mode UEFI, platform Windows Server 2022");
    importingAsText(plain(), "--boot-mode", "bios");
    importingAsText(plain(), "--architecture", "arm64", "--platform", "Debian", "--force");

    assertThat(Stream.of("golden:2", "golden:3", "golden:4").map(this::facts))
        .containsExactly(
            "UEFI - Windows Server 2022", "BIOS - Windows Server 2022", "UEFI arm64 Debian");
  }

  @Test
  void aFirstImportRecognisesUefi() throws Exception {
    Path file = partitioned(EFI, false);

    assertEnded(importingAsText(file), 0, "recognised boot mode UEFI");
    assertThat(facts("golden")).isEqualTo("UEFI - -");
    assertEnded(importingAsText(file), 0, "golden:1 is up to date");
  }

  @Test
  void aTypedModeThatContradictsTheDiskIsRefused() throws Exception {
    assertEnded(importingAsText(partitioned(EFI, false), "--boot-mode", "bios"), 4, "only by UEFI");
    assertEnded(
        importingAsText(partitioned(LINUX, true), "--boot-mode", "uefi"), 4, "only by BIOS");
    assertThat(imports()).isEmpty();
  }

  @Test
  void aDiskForOtherFirmwareNeedsTheOption() throws Exception {
    importingAsText(plain());
    Path file = partitioned(EFI, false);

    assertEnded(importingAsText(file), 4, "add --boot-mode uefi");
    assertEnded(importingAsText(file, "--boot-mode", "uefi"), 0, "Imported as golden:2");
    assertEnded(importingAsText(partitioned(LINUX, true)), 4, "add --boot-mode bios");
  }

  @Test
  void aDiskThatBootsBothWaysIsNeverRefused() throws Exception {
    importingAsText(partitioned(EFI, true), "--boot-mode", "bios");
    importingAsText(partitioned(EFI, true));
    importingAsText(partitioned(EFI, true), "--boot-mode", "uefi");

    assertEnded(importingAsText(partitioned(EFI, true)), 0, "Imported as golden:4");
  }

  @Test
  void aFirstImportSaysThatADiskBootsBothWays() throws Exception {
    assertEnded(importingAsText(partitioned(EFI, true)), 0, "boots both ways: BIOS is used");
    assertThat(importingAsText(partitioned(EFI, true)).err()).doesNotContain("both ways");
  }

  @ParameterizedTest
  @CsvSource({"--boot-mode, bios", "--architecture, arm64"})
  void aChosenModeNeedsNoLine(String option, String value) throws Exception {
    assertThat(importingAsText(partitioned(EFI, true), option, value).err())
        .doesNotContain("both ways");
    assertThat(imports()).hasSize(1);
  }

  @Test
  void aDiskThatIsNotUnderstoodGetsNoLine() throws Exception {
    assertThat(importingAsText(partitioned("label: dos", true)).err()).doesNotContain("recognised");
    assertThat(facts("golden")).isEqualTo("- - -");
  }

  @Test
  void windowsOnGptBootsOnlyByUefi() throws Exception {
    Path hybrid = partitioned(WINDOWS, true);
    // The type and the length of the second entry in sector 0.
    write(hybrid, 462 + 4, (byte) 7);
    write(hybrid, 462 + 12, (byte) 1);
    Path withGrub = partitioned(WINDOWS + ";,,21686148-6449-6E6F-744E-656564454649", true);

    assertThat(onlyFirmware(partitioned(WINDOWS, true))).isEqualTo("UEFI");
    assertThat(onlyFirmware(hybrid)).isEqualTo("-");
    assertThat(onlyFirmware(withGrub)).isEqualTo("-");
    assertThat(onlyFirmware(partitioned(LINUX, true), partitioned(WINDOWS, true))).isEqualTo("-");
  }

  @Test
  void aWithdrawnVersionPassesNothingOn() throws Exception {
    importingAsText(partitioned(EFI, true), "--boot-mode", "uefi");
    importingAsText(partitioned(EFI, true), "--boot-mode", "bios");
    json("image rollback golden:2");

    assertEnded(
        importingAsText(partitioned(EFI, true)), 0, "inherited from golden:1: boot mode UEFI");
    assertThat(facts("golden:3")).isEqualTo("UEFI - -");
  }

  @Test
  void aWithdrawnVersionCountsIfNoOtherIsLeft() throws Exception {
    importingAsText(plain());
    importingAsText(plain(), "--boot-mode", "uefi");
    json("image rollback golden:2");
    json("image delete golden:1 --force");

    assertEnded(importingAsText(plain()), 0, "inherited from golden:2: boot mode UEFI");
  }

  @Test
  void bootCodeSaysNothingOnArm() throws Exception {
    importingAsText(partitioned(LINUX, true), "--architecture", "arm64");
    importingAsText(partitioned(LINUX, true));

    assertThat(facts("golden:2")).isEqualTo("UEFI arm64 -");
  }

  @Test
  void anOvaDecidesOnlyForAFirstVersion() throws Exception {
    importingAsText(ova(plain(), "efi", "windows2019srv_64Guest"));

    assertThat(facts("golden")).isEqualTo("UEFI - Windows");
    assertEnded(importingAsText(ova(plain(), "bios", "winNetGuest")), 4, "add --boot-mode bios");
    assertEnded(
        importingAsText(ova(plain(), "efi", "debian12_64Guest")), 4, "add --platform Linux");
    assertEnded(importingAsText(ova(plain(), "efi", "otherGuest")), 0, "Imported as golden:2");
  }

  @Test
  void anOvaThatContradictsItsDiskNeedsTheOption() throws Exception {
    assertEnded(
        importingAsText(ova(partitioned(EFI, false), "bios", "")), 4, "add --boot-mode uefi");
  }

  @Test
  void anOverruledOvaStaysOverruled() throws Exception {
    Path file = ova(plain(), "bios", "");
    importingAsText(file, "--boot-mode", "uefi");

    assertEnded(importingAsText(file), 0, "golden:1 is up to date");
    assertEnded(importingAsText(ova(plain(), "bios", "")), 0, "Imported as golden:2");
    assertThat(facts("golden:2")).isEqualTo("UEFI - -");
  }

  @Test
  void anInterruptedImportKeepsItsOptions() throws Exception {
    Path file = plain();
    interruptAt(1);
    importingAsText(file, "--boot-mode", "uefi");
    agent.fault = n -> 0;

    assertEnded(importingAsText(file), 0, "golden:1 keeps from its first run: boot mode UEFI");
    assertThat(facts("golden:1")).isEqualTo("UEFI - -");
  }
}
