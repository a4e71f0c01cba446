package io.sealift.client.input;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.disk.Qcow2ClusterReader;
import io.sealift.client.download.ChecksumList;
import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.FileKind;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.format.ImageInspector;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.format.QemuImg;
import io.sealift.client.nbd.ScriptedPeer;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.UserMessages;
import io.sealift.client.volume.DiskInspection;
import io.sealift.client.volume.FirmwareDetector;
import io.sealift.model.FailureException;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.TextSanitizer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The target of the fuzzer. The first byte of an input chooses the parser. A parser may accept or
 * refuse the rest, but must not fail in another way.
 */
public enum FuzzedParser {
  DISK,
  OVA,
  OVF,
  MANIFEST,
  COMPRESSION,
  CHECKSUMS,
  NBD_REQUESTS,
  NBD_REPLIES,
  UNIT,
  SURVEY_QUESTIONS,
  SURVEY_ANSWERS;

  private static final int SECTOR = 512;

  /** The largest seed sets the size of all inputs. NTFS alone fills a megabyte with its log. */
  private static final int MAX_SEED_BYTES = 64 << 10;

  private static final Path FILE = Path.of("fuzzed");

  /** Called by Jazzer. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    if (input.length < 2) {
      return;
    }
    try {
      values()[(input[0] & 0xff) % values().length].parse(
          Arrays.copyOfRange(input, 1, input.length));
    } catch (ImageRefusedException
        | CommandFailure
        | MessageFormatException
        | FailureException refusal) {
      if (!TextSanitizer.isPrintable(String.valueOf(refusal.getMessage()))) {
        throw new AssertionError("a refusal must be one line of plain text", refusal);
      }
    }
  }

  private void parse(byte[] bytes)
      throws IOException,
          ImageRefusedException,
          CommandFailure,
          MessageFormatException,
          FailureException {
    try (ImportWorkspace workspace =
        new ImportWorkspace(
            Path.of("."),
            1 << 20,
            new QemuImg(true),
            ProgressDisplay.SILENT,
            UserMessages.to(note -> {}))) {
      Object _ =
          switch (this) {
            case DISK -> {
              DiskFileRange disk = expanded(bytes);
              readAsOlderVersion(disk);
              readBootLayout(disk);
              yield new ImageInspector()
                  .inspect(disk, kind(disk).flatMap(FileKind::format).orElse(ImageFormat.RAW));
            }
            case OVA ->
                new OvaArchive(
                        DiskFileRange.whole(Files.write(FILE, withChecksums(bytes))), workspace)
                    .findings();
            case OVF -> new OvfDescription(bytes).disks();
            case MANIFEST -> OvaManifest.parse(bytes);
            case COMPRESSION -> {
              DiskFileRange packed = DiskFileRange.whole(Files.write(FILE, bytes));
              yield workspace.unpack(
                  List.of(packed),
                  "",
                  kind(packed).flatMap(Compression::of).orElse(Compression.GZIP));
            }
            case NBD_REQUESTS -> new ScriptedPeer(bytes).runServer();
            case NBD_REPLIES -> new ScriptedPeer(bytes).runClient();
            case UNIT -> FuzzedPatch.apply(bytes);
            case SURVEY_QUESTIONS -> FuzzedPatch.answer(bytes);
            case SURVEY_ANSWERS -> FuzzedPatch.accept(bytes);
            case CHECKSUMS -> ChecksumList.find(bytes, "vm.ovf");
          };
    }
  }

  /** An export reads the file that it replaces. */
  private static void readAsOlderVersion(DiskFileRange disk) throws IOException {
    try (DiskFile file = DiskFile.open(disk.path(), disk.sizeBytes())) {
      FileDisk.SparseFile older = Qcow2ClusterReader.of(file);
      older.read(0, new byte[SECTOR], 0, (int) Math.min(SECTOR, older.sizeBytes()));
    } catch (FailureException e) {
      if (!(e.getCause() instanceof LocalFileException.Damaged)) {
        throw new AssertionError("a read has left the file", e);
      }
    }
  }

  private static void readBootLayout(DiskFileRange disk) throws IOException, ImageRefusedException {
    try (DiskFile file = DiskFile.open(disk.path(), disk.sizeBytes())) {
      DiskInspection inspection = new DiskInspection(BoundedImageReader.of(file));
      var _ =
          List.of(
              FirmwareDetector.onlyFirmware(List.of(inspection, inspection)),
              inspection.findFlaws(),
              inspection.addTo(BootFindings.NONE, List.of()),
              inspection.findBootObstacles(Optional.empty()),
              inspection.describeUnchecked(),
              inspection.describeWastedSpace(0));
    }
  }

  private static Optional<FileKind> kind(DiskFileRange file)
      throws IOException, ImageRefusedException {
    return new ImageInspector().detectKind(file);
  }

  /**
   * Returns the input for a file. Disk files are mostly zeros, so their input is a list of numbered
   * sectors.
   */
  byte[] input(byte[] file) {
    ByteBuffer input =
        ByteBuffer.allocate(2 * file.length + SECTOR).put((byte) List.of(values()).indexOf(this));
    if (this == DISK) {
      for (int start = 0; start < file.length; start += SECTOR) {
        byte[] sector = Arrays.copyOfRange(file, start, start + SECTOR);
        boolean hasRoom = input.position() < MAX_SEED_BYTES;
        if (start + SECTOR >= file.length
            || (hasRoom && !Arrays.equals(sector, new byte[SECTOR]))) {
          input.putChar((char) (start / SECTOR)).put(sector);
        }
      }
    } else {
      input.put(file);
    }
    return Arrays.copyOf(input.array(), input.position());
  }

  private static DiskFileRange expanded(byte[] sectors) throws IOException, ImageRefusedException {
    try (RandomAccessFile file = new RandomAccessFile(FILE.toFile(), "rw")) {
      file.setLength(0);
      for (int at = 2; at < sectors.length; at += SECTOR + 2) {
        file.seek((long) ByteBuffer.wrap(sectors).getChar(at - 2) * SECTOR);
        file.write(sectors, at, Math.min(SECTOR, sectors.length - at));
      }
    }
    return DiskFileRange.whole(FILE);
  }

  /** Otherwise almost no changed header of a tar archive would be parsed. */
  private static byte[] withChecksums(byte[] tar) {
    for (int at = 0; at + SECTOR <= tar.length; at += SECTOR) {
      if (new String(tar, at + 257, 5, US_ASCII).equals("ustar")) {
        Arrays.fill(tar, at + 148, at + 156, (byte) ' ');
        int sum = IntStream.range(at, at + SECTOR).map(i -> tar[i] & 0xff).sum();
        System.arraycopy("%06o".formatted(sum).getBytes(US_ASCII), 0, tar, at + 148, 6);
      }
    }
    return tar;
  }
}
