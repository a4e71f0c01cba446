package io.sealift.client.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.format.QemuImg;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.api.BootFindings.Firmware;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** OVAs and compressed files, on standard input. */
class ImportSourceDisksTest {
  @TempDir Path directory;
  private final List<String> notes = new ArrayList<>();
  private Optional<Firmware> bootMode = Optional.empty();
  private Map<String, byte[]> files;

  @BeforeEach
  void describeAMachine() throws IOException {
    files = TestArchives.machine();
  }

  private List<String> disks(byte[] input) throws Exception {
    StdinDisk piped = new StdinDisk(new ByteArrayInputStream(input), Optional.empty());
    ImportWorkspace workspace =
        new ImportWorkspace(
            directory,
            1 << 20,
            new QemuImg(true),
            ProgressDisplay.SILENT,
            UserMessages.to(notes::add));
    try (ImportSourceDisks source =
        ImportSourceDisks.open(
            List.of(new DiskInput.FromFile(StdinDisk.ARGUMENT)),
            new ImportFormatResolver(Optional.empty(), false),
            workspace,
            Optional.of(piped),
            Optional.empty())) {
      bootMode = source.declaredFindings().ovaFirmware();
      List<String> disks = new ArrayList<>();
      for (RawDisk disk : source.files()) {
        disks.add(Files.readString(disk.file()).substring(0, (int) disk.sizeBytes()));
      }
      return disks;
    }
  }

  private void assertRefused(byte[] input, String reason) {
    assertThatThrownBy(() -> disks(input))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(reason);
  }

  @Test
  void anOvaGivesAllDisksInOrderWithTheirCapacities() throws Exception {
    files.put("vm.mf", TestArchives.manifest(files));
    files.put("seed.iso", new byte[1]);

    assertThat(disks(TestArchives.tar(files))).containsExactly("system\0\0", "\0\0", "data");
    assertThat(bootMode).contains(Firmware.UEFI);
    assertThat(notes).last().asString().endsWith("not imported: seed.iso");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          size="6"          | size="7"                        | disk system.raw: the archive has 6 bytes
          ovf:size="6"      | ''                              | disk system.raw: the OVF file states no size
          capacity="4"      | capacity="3"                    | data.raw.gz: it has 4 bytes
          capacity="4"      | capacity="0"                    | disk d3: its capacity
          2^3               | 2^99                            | disk d1: its capacity is more
          byte *            | bit *                           | disk d1: its capacity has the unknown unit
          "gzip"            | "zip"                           | disk d3: it has the unknown compression
          "gzip"            | "identity"                      | data.raw.gz: it is no raw disk
          "system.raw"      | "/etc/passwd"                   | disk /etc/passwd: its file is not in
          fileRef="f2"      | fileRef="f3"                    | disk d3: the OVF file has 0 files
          "d3"              | "d3" ovf:parentRef="d1"         | disk d3: it contains only changes
          "d3"              | "d1"                            | disk d1: the OVF file describes it twice
          disk/d1           | file/f1                         | disk ovf:/file/f1: the machine uses it
          capacity="4"      | capacity="5"                    | data.raw.gz: it is shorter than
          disk/d1           | disk/d4                         | disk d4: the machine uses it
          <VirtualSystem>   | <VirtualSystem/><VirtualSystem> | several machines
          <Envelope         | <!DOCTYPE a SYSTEM "file:///etc/passwd"><Envelope | DOCTYPE
          """)
  void anOvaThatDiffersFromItsDescriptionIsRefused(String from, String to, String reason)
      throws Exception {
    files.put("vm.ovf", TestArchives.OVF.replace(from, to).getBytes(UTF_8));

    assertRefused(TestArchives.tar(files), reason);
  }

  @Test
  void aWrongSizeAFolderAndAnotherOrderAreAcceptedWithAManifest() throws Exception {
    String first =
        "<Item><HostResource>/disk/d3</HostResource><AddressOnParent>0</AddressOnParent></Item>";
    files.put(
        "vm.ovf",
        TestArchives.OVF
            .replace("ovf:compression", "ovf:size='9' ovf:compression")
            .replace("<Item>", first + "<Item>")
            .getBytes(UTF_8));
    files.put("vm.mf", TestArchives.manifest(files));
    Map<String, byte[]> inFolder = new LinkedHashMap<>();
    files.forEach((name, bytes) -> inFolder.put("vm/" + name, bytes));

    assertThat(disks(TestArchives.tar(inFolder))).hasSize(3);
    assertThat(notes).first().asString().startsWith("disk 0: my%20data.raw.gz");
  }

  @Test
  void anErrorPageIsNoDisk() {
    assertRefused("<!DOCTYPE html>404".getBytes(UTF_8), "looks like a web page");
  }

  @Test
  void aManifestMayListAChunkedFileAsAWhole() throws Exception {
    Map<String, byte[]> listed = new HashMap<>(files);
    listed.keySet().removeIf(name -> name.startsWith("system"));
    files.put("vm.mf", TestArchives.manifest(listed));
    assertRefused(TestArchives.tar(files), "disk system.raw: the manifest has no checksum");

    listed.put("system.raw", "system".getBytes(UTF_8));
    files.put("vm.mf", TestArchives.manifest(listed));
    assertThat(disks(TestArchives.tar(files))).hasSize(3);

    files.put("system.raw.000000001", "EM".getBytes(UTF_8));
    assertRefused(TestArchives.tar(files), "system.raw does not have the checksum");
  }

  @ParameterizedTest
  @EnumSource
  void aCompressedFileIsWholeOrRefused(Compression compression) throws Exception {
    byte[] one = TestArchives.packed(compression, "disk".getBytes(UTF_8));
    byte[] two = ByteBuffer.allocate(2 * one.length).put(one).put(one).array();

    assertThat(disks(two)).containsExactly("diskdisk");
    for (int length = 10; length < two.length; length++) {
      if (length != one.length) {
        assertRefused(Arrays.copyOf(two, length), "cut off or damaged");
      }
    }
    two[one.length] = 'x';
    assertRefused(two, "cut off or damaged");
  }

  @Test
  void anEndlessGzipHeaderDoesNotFillTheMemory() {
    byte[] file = new byte[20 << 20];
    Arrays.fill(file, (byte) 8);
    ByteBuffer.wrap(file).putShort((short) 0x1f8b);

    assertRefused(file, "a header is too long");
  }

  @ParameterizedTest
  @EnumSource(names = {"GZIP", "BZIP2"})
  void aSignatureOrPaddingMayFollowTheData(Compression compression) throws Exception {
    byte[] packed = TestArchives.packed(compression, "disk".getBytes(UTF_8));
    byte[] padded = Arrays.copyOf(packed, 20 << 20);

    assertThat(disks(padded)).containsExactly("disk");
    assertThat(notes).noneMatch(note -> note.contains("follow"));

    Arrays.fill(padded, packed.length, packed.length + 1000, (byte) '#');
    assertThat(disks(padded)).containsExactly("disk");
    assertThat(notes).anyMatch(note -> note.contains("other bytes follow"));

    Arrays.fill(padded, packed.length, padded.length, (byte) '#');
    assertRefused(padded, "much other data follows");
  }

  @Test
  void theDisksOfAControllerAreInTheOrderOfTheirAddresses() throws Exception {
    String item =
        "<Item><HostResource>ovf:/disk/%s</HostResource><Parent>3</Parent><AddressOnParent>%d</AddressOnParent></Item>";
    String ovf =
        TestArchives.OVF.replaceFirst(
            "<Item>.*</Item>",
            item.formatted("d1", 10) + item.formatted("d2", 2) + item.formatted("d3", 0));

    assertThat(new OvfDescription(ovf.getBytes(UTF_8)).disks())
        .extracting(OvfDescription.VirtualDisk::id)
        .containsExactly("d3", "d2", "d1");
  }
}
