package io.sealift.client.format;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Disk files as other programs write them. Each is either read as the same disk, byte for byte, or
 * refused with the command that makes it readable.
 */
@Tag("gate")
class ForeignImagesTest {
  private static final long FOOTER = 3;

  @TempDir Path directory;
  private TestImages images;
  private Path raw;

  @BeforeEach
  void makeTheDisk() throws Exception {
    requirePrograms("qemu-img");
    images = new TestImages(directory);
    raw = images.rawDisk();
  }

  @ParameterizedTest
  @CsvSource({
    "QCOW2, compat=1.1",
    "QCOW2, compat=0.10",
    "QCOW2, cluster_size=512",
    "QCOW2, cluster_size=2M",
    "QCOW2, compression_type=zstd",
    "QCOW2, 'extended_l2=on,cluster_size=128k'",
    "QCOW2, refcount_bits=1",
    "QCOW2, refcount_bits=64",
    "QCOW2, lazy_refcounts=on",
    "QCOW2, preallocation=metadata",
    "VMDK, subformat=monolithicSparse",
    "VMDK, subformat=streamOptimized",
    "VHD, 'subformat=fixed,force_size=on'",
    "VHD, 'subformat=dynamic,force_size=on'",
    "VHDX, subformat=dynamic",
    "VHDX, 'subformat=fixed,block_size=1M'",
    "VHDX, 'block_size=2M,block_state_zero=off'",
    "VDI, static=off",
    "VDI, static=on",
  })
  void whatQemuImgWrites(ImageFormat format, String options) throws Exception {
    assertSameDisk(images.converted(raw, format, options), format);
  }

  @ParameterizedTest
  @CsvSource({"zlib, 64k", "zlib, 512", "zlib, 2M", "zstd, 64k"})
  void compressedQcow2(String compression, String clusterSize) throws Exception {
    Path image = directory.resolve("image.qcow2");
    String options = "compression_type=%s,cluster_size=%s".formatted(compression, clusterSize);
    TestImages.qemuImg(
        "convert", "-c", "-O", "qcow2", "-o", options, raw.toString(), image.toString());

    assertSameDisk(image, ImageFormat.QCOW2);
  }

  @Test
  void aQcow2WithSnapshotsAndABitmap() throws Exception {
    Path image = images.converted(raw, ImageFormat.QCOW2, "compat=1.1");
    TestImages.qemuImg("snapshot", "-c", "one", image.toString());
    TestImages.qemuImg("bitmap", "--add", image.toString(), "backup");

    assertSameDisk(image, ImageFormat.QCOW2);
  }

  /** VHDs whose geometry is smaller than the disk, as the specification computes it. */
  @ParameterizedTest
  @CsvSource({
    "fixed, 'wa  '", // Azure
    "fixed, vbox", // VirtualBox
    "fixed, 'win '", // Hyper-V
    "fixed, 'vpc '", // Virtual PC
    "dynamic, 'wa  '",
    "dynamic, vbox",
    "dynamic, 'win '",
    "dynamic, 'vpc '",
    "dynamic, 'vs  '",
  })
  void vhdsOfOtherWriters(String subformat, String creator) throws Exception {
    Path image =
        images.converted(raw, ImageFormat.VHD, "force_size=on,subformat=%s".formatted(subformat));
    long name = 0;
    for (int i = 0; i < creator.length(); i++) {
      char letter = creator.charAt(i);
      name = name << 8 | (letter == ' ' && creator.startsWith("wa") ? 0 : letter);
    }
    TestImages.patchFooter(image, 28, 4, name);
    TestImages.patchFooter(image, 56, 4, 240L << 16 | 4 << 8 | 17);

    assertSameDisk(image, ImageFormat.VHD);
  }

  @Test
  void aVmdkThatWasWrittenAsAStream() throws Exception {
    Path image = images.converted(raw, ImageFormat.VMDK, "subformat=streamOptimized");
    byte[] bytes = Files.readAllBytes(image);
    // The footer: a marker, and the header once more, which alone knows the grain directory.
    System.arraycopy(bytes, 0, bytes, bytes.length - 1024, 512);
    Files.write(image, bytes);
    TestImages.patch(image, bytes.length - 1536, 8, TestImages.swap(1, 8));
    TestImages.patch(image, bytes.length - 1536 + 12, 4, TestImages.swap(FOOTER, 4));
    TestImages.patch(image, 56, 8, -1);
    // Xen Orchestra also leaves the second directory to the footer.
    TestImages.patch(image, 48, 8, 0);

    assertSameDisk(image, ImageFormat.VMDK);
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1252, Büro",
    "GBK, 系统盘",
    "Big5, 功能", // The second byte of its first character is that of a backslash.
    "Shift_JIS, 表計算", // This, too.
    "UTF-8, Büro 系统盘",
  })
  void vmdksWithNamesOfAnyLanguage(String encoding, String name) throws Exception {
    requireSoftware(Charset.isSupported(encoding), "this Java does not know " + encoding);
    for (String subformat : List.of("monolithicSparse", "streamOptimized")) {
      Path image = images.converted(raw, ImageFormat.VMDK, "subformat=" + subformat);
      TestImages.nameInDescriptor(image, encoding, name);

      assertSameDisk(image, ImageFormat.VMDK);
    }
  }

  /** The commands in the messages are run as they are, where their programs are installed. */
  @ParameterizedTest
  @CsvSource({
    "xz -k0 disk.raw, disk.raw.xz, XZ",
    "gzip -k1 disk.raw, disk.raw.gz, GZIP",
    "zstd -q disk.raw, disk.raw.zst, ZSTD",
    "bzip2 -k1 disk.raw, disk.raw.bz2, BZIP2",
    "lz4 -q disk.raw disk.raw.lz4, disk.raw.lz4, LZ4",
    "tar cf disk.tar disk.raw, disk.tar, TAR",
    "tar czf disk.tar.gz disk.raw, disk.tar.gz, GZIP",
    "zip -q disk.zip disk.raw, disk.zip, ZIP",
    "7z a disk.7z disk.raw, disk.7z, SEVEN_ZIP",
    "qemu-img convert -O qed disk.raw disk.raw.qed, disk.raw.qed, QED",
    "qemu-img convert -O parallels disk.raw disk.hdd, disk.hdd, PARALLELS",
  })
  void whatIsNoDiskYetIsNamedWithTheCommandThatUnpacksIt(
      String packing, String name, FileKind expected) throws Exception {
    String program = packing.substring(0, packing.indexOf(' '));
    requirePrograms(program);
    assertThat(shell(packing)).isZero();
    byte[] disk = Files.readAllBytes(raw);
    Files.delete(raw);

    FileKind kind =
        new ImageInspector().detectKind(DiskFileRange.whole(directory.resolve(name))).orElseThrow();

    assertThat(kind).isEqualTo(expected);
    assertThat(shell(kind.unpackCommand(Path.of(name)))).isZero();
    assertThat(Files.readAllBytes(raw)).isEqualTo(disk);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GZIP | disk          | gzip -dc disk > disk.raw
          GZIP | x/my disk.gz  | gzip -dc 'x/my disk.gz' > 'x/my disk'
          XZ   | $(touch a).xz | xz -dc '$(touch a).xz' > '$(touch a)'
          XZ   | -rf.xz        | xz -dc './-rf.xz' > './-rf'
          QED  | it"s.raw      | qemu-img convert -f qed -O raw 'it"s.raw' 'it"s.raw.raw'
          """)
  void theCommandsAreSafeForAnyName(FileKind kind, String name, String command) {
    assertThat(kind.unpackCommand(Path.of(name))).isEqualTo(command);
  }

  private int shell(String command) throws Exception {
    return new ProcessBuilder("bash", "-c", command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  private void assertSameDisk(Path file, ImageFormat format) throws Exception {
    InspectedImage image = new ImageInspector().inspect(file, format);

    assertThat(image.sizeBytes()).isEqualTo(TestImages.DISK_BYTES);
    images.assertConvertsTo(raw, image);
  }
}
