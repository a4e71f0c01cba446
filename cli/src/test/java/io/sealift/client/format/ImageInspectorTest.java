package io.sealift.client.format;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("gate")
class ImageInspectorTest {
  @TempDir Path directory;
  private final ImageInspector inspector = new ImageInspector();

  @ParameterizedTest
  @EnumSource(names = {"QCOW2", "VMDK", "VHD", "VHDX", "VDI"})
  void aTruncatedImageIsRefused(ImageFormat format) throws Exception {
    Path image =
        images()
            .converted(
                images().rawDisk(), format, format == ImageFormat.VHD ? "subformat=dynamic" : null);
    long size = Files.size(image);

    for (long kept : new long[] {size - 1, size - 5_000, size / 2, size / 4, 600, 511, 100, 4}) {
      TestImages.truncate(image, kept);
      assertThatThrownBy(() -> inspector.inspect(image, format))
          .isInstanceOf(ImageRefusedException.class);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"QCOW2", "VMDK", "VHD", "VHDX", "VDI"})
  void aRawDiskIsNoneOfTheOtherFormats(ImageFormat format) throws Exception {
    Path raw = directory.resolve("plain.raw");
    Files.write(raw, new byte[TestImages.DISK_BYTES]);

    TestImages.assertRefused(raw, format, "it is not " + format.label());
  }

  @Test
  void rawIsStrictlyRawWhateverItsBytesLookLike() throws Exception {
    Path image = images().converted(images().rawDisk(), ImageFormat.QCOW2, "compat=1.1");

    assertThat(inspector.inspect(image, ImageFormat.RAW).sizeBytes()).isEqualTo(Files.size(image));
    assertThat(inspector.detectKind(DiskFileRange.whole(image))).contains(FileKind.QCOW2);
  }

  @Test
  void aTarArchiveWithoutMagicNumberIsRecognizedByItsChecksum() throws Exception {
    Files.writeString(directory.resolve("hostname"), "till");
    Path archive = directory.resolve("root.tar");
    assertThat(
            new ProcessBuilder("tar", "--format=v7", "-cf", "root.tar", "hostname")
                .directory(directory.toFile())
                .start()
                .waitFor())
        .isZero();
    assertThat(inspector.detectKind(DiskFileRange.whole(archive))).contains(FileKind.TAR);

    byte[] altered = Files.readAllBytes(archive);
    altered[0]++;
    Files.write(archive, altered);
    assertThat(inspector.detectKind(DiskFileRange.whole(archive))).isEmpty();
  }

  @Test
  void linksAreFollowedAndOnlyFilesAndBlockDevicesAreOpened() throws Exception {
    Path raw = images().rawDisk();
    Path link = Files.createSymbolicLink(directory.resolve("link.raw"), raw);

    assertThat(inspector.inspect(link, ImageFormat.RAW).sizeBytes())
        .isEqualTo(TestImages.DISK_BYTES);
    TestImages.assertRefused(directory, ImageFormat.RAW, "neither a regular file nor a block");
    TestImages.assertRefused(Path.of("/dev/zero"), ImageFormat.RAW, "neither a regular file");
    Path empty = Files.createFile(directory.resolve("empty.raw"));
    TestImages.assertRefused(empty, ImageFormat.RAW, "empty");
  }

  @Test
  void theLargestRawDiskIsTakenAndOneByteMoreIsNot() throws Exception {
    Path raw = directory.resolve("large.raw");
    boolean possible = true;
    try (RandomAccessFile file = new RandomAccessFile(raw.toFile(), "rw")) {
      file.setLength(32L << 40);
    } catch (IOException e) {
      possible = false;
    }
    assumeMachine(possible, "this file system has no files of 32 TiB");
    assertThat(inspector.inspect(raw, ImageFormat.RAW).sizeBytes()).isEqualTo(32L << 40);
    TestImages.truncate(raw, (32L << 40) + 1);

    TestImages.assertRefused(raw, ImageFormat.RAW, "32 TiB");
  }

  @Test
  void hostileFileNamesReachQemuImgAsNames() throws Exception {
    Path raw = images().rawDisk();
    Path hostile = directory.resolve("-O $(touch x);nbd:a\nb.qcow2");
    TestImages.qemuImg("convert", "-f", "raw", "-O", "qcow2", raw.toString(), hostile.toString());
    Path back = directory.resolve("json:{}.raw");

    new QemuImg(true).convert(inspector.inspect(hostile, ImageFormat.QCOW2), back, () -> {});

    assertThat(Files.mismatch(raw, back)).isEqualTo(-1);
    assertThat(directory.resolve("x")).doesNotExist();
  }

  @ParameterizedTest
  @EnumSource(names = {"QCOW2", "VMDK"})
  void aConversionReadsNoFileThatTheImageNames(ImageFormat format) throws Exception {
    Path base = images().converted(images().rawDisk(), format, null);
    Path overlay = directory.resolve("overlay");
    String driver = format.driver();
    TestImages.qemuImg(
        "create", "-f", driver, "-F", driver, "-b", base.toString(), overlay.toString());
    TestImages.assertRefused(overlay, format, format == ImageFormat.VMDK ? "parent" : "backing");

    Path back = directory.resolve("back.raw");
    InspectedImage accepted =
        new InspectedImage(DiskFileRange.whole(overlay), format, TestImages.DISK_BYTES, false);
    new QemuImg(true).convert(accepted, back, () -> {});

    assertThat(Files.readAllBytes(back)).containsOnly(0);
  }

  @Test
  void aDiskOfAnotherSizeThanInspectedIsNoConversion() throws Exception {
    Path image = images().converted(images().rawDisk(), ImageFormat.QCOW2, "compat=1.1");
    Path back = directory.resolve("back.raw");
    InspectedImage larger =
        new InspectedImage(
            DiskFileRange.whole(image), ImageFormat.QCOW2, TestImages.DISK_BYTES + 512, false);

    assertThatThrownBy(() -> new QemuImg(true).convert(larger, back, () -> {}))
        .isInstanceOf(ConversionException.class)
        .hasMessageContaining("a disk of 8388608 bytes from one of 8389120");
    assertThat(back).doesNotExist();
  }

  private TestImages images() {
    return new TestImages(directory);
  }
}
