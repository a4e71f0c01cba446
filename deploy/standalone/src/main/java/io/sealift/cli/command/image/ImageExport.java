package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.client.JobWatcher;
import io.sealift.cli.client.RestClient;
import io.sealift.cli.client.RestFailure;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.ObjectArgument;
import io.sealift.cli.command.ObjectFinder;
import io.sealift.cli.command.TransferOption;
import io.sealift.cli.disk.DiskDownload;
import io.sealift.cli.disk.DiskFile;
import io.sealift.cli.disk.PartialDisk;
import io.sealift.cli.disk.TransferOffer;
import io.sealift.cli.disk.TransferRefusedException;
import io.sealift.cli.terminal.Amounts;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.Printout;
import io.sealift.cli.terminal.ProgressDisplay;
import io.sealift.cli.terminal.Wording;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.image.InspectedImage;
import io.sealift.disk.image.QemuImg;
import io.sealift.file.CompanionFile;
import io.sealift.protocol.StrictJson;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code image export}: writes a disk to a sparse file, which gets its name when complete. */
@Command(
    name = "export",
    description = {
      "Write a disk of an image to a file.",
      "If the export stops, run the same command again to continue."
    })
public final class ImageExport extends ClientCommand {
  @Mixin private ObjectArgument image = new ObjectArgument();

  @Option(
      names = "--disk",
      defaultValue = "0",
      paramLabel = "N",
      description = "Number of the disk; 0, the system disk, by default.")
  private int disk;

  @Option(
      names = {"--output", "-o"},
      required = true,
      paramLabel = "FILE",
      description = "File to write.")
  private Path output = Path.of("");

  @Option(
      names = "--format",
      defaultValue = "raw",
      paramLabel = "raw|qcow2",
      description = "Format of the file; raw by default.")
  private String format = "raw";

  @Option(
      names = "--force",
      description = "Replace the file if it exists. Only its differences are received.")
  private boolean force;

  @Mixin private TransferOption transfer = new TransferOption();

  @Mixin private Connections connections = new Connections();

  /** Creates a command that finds its cluster in this environment. */
  public ImageExport(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(RestClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    check();
    JsonNode found = image.find(client, ObjectFinder.Kind.IMAGE);
    String id = found.path("imageId").asText();
    noteVersion(found);
    requireDisk(id, found.path("disks").size());
    RestClient patient = client.withPatience(JobWatcher.PATIENCE);
    ObjectNode empty = StrictJson.mapper().createObjectNode();
    String path = "/v1/images/%s/download".formatted(id);
    TransferOffer.Source offers = () -> TransferOffer.read(patient.postRepeatable(path, empty));
    JsonNode answer;
    try {
      answer = patient.postRepeatable(path, empty);
    } catch (RestFailure e) {
      // Only the owner sees the key of an image.
      if (e.code().equals("NOT_FOUND") && found.has("owner") && !found.has("keyName")) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "%s belongs to %s; copy it first, and export your copy"
                .formatted(Wording.version(found), found.path("owner").asText()),
            e);
      }
      throw e;
    }
    TransferOffer first = TransferOffer.read(answer);
    long started = System.nanoTime();
    long receivedBytes;
    Path file = CompanionFile.of(output, ".part");
    try (PartialDisk part = PartialDisk.open(file, first.disks().get(disk))) {
      // The export that had the file until now may have finished it.
      checkOutput();
      resumable();
      DiskDownload download = receive(part, first, offers, transfer.orThatOf(answer));
      if (download.foundDamage()) {
        note("%s differed from the image: these parts were received again".formatted(file));
      }
      receivedBytes = download.receivedBytes();
      publish(part);
    } catch (TransferRefusedException e) {
      notResumable();
      if (Files.exists(file)) {
        note(
            "%s has the received part of the disk: delete it if you do not need it"
                .formatted(file));
      }
      throw e;
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - started);
    ObjectNode result = StrictJson.mapper().createObjectNode();
    result.put("imageId", id).put("region", found.path("region").asText()).put("disk", disk);
    result
        .put("output", output.toString())
        .put("format", format)
        .put("receivedBytes", receivedBytes);
    result.setAll(found.<ObjectNode>deepCopy().retain("family", "version", "notice"));
    printout.result(result);
    printout.line(
        "%s: size %s, received %s (%s)"
            .formatted(
                output,
                Amounts.bytes(first.disks().get(disk).geometry().sizeBytes()),
                Amounts.moved(receivedBytes, elapsed),
                Wording.version(found)));
    return ExitCode.DONE;
  }

  private DiskDownload receive(
      PartialDisk part, TransferOffer first, TransferOffer.Source offers, Transfer chosen)
      throws IOException, InterruptedException {
    Optional<DiskFile> older = older();
    try (ProgressDisplay display = progress()) {
      DiskDownload download =
          new DiskDownload(part, older, connections.count, JobWatcher.PATIENCE, chosen);
      download.run(
          disk,
          first,
          offers,
          new ShownTransfer(
              display,
              "export",
              () -> download.isChecking() ? "checking" : "receiving",
              this::note));
      return download;
    } finally {
      if (older.isPresent()) {
        older.get().close();
      }
    }
  }

  /** Opens the file that will be replaced. If it is an older version, only changes are received. */
  private Optional<DiskFile> older() {
    try {
      return Files.exists(output) && format.equals("raw")
          ? Optional.of(DiskFile.open(output, Files.size(output)))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private void check() throws CommandFailure {
    if (!format.equals("raw") && !format.equals("qcow2")) {
      throw new CommandFailure(ExitCode.USAGE, "--format: must be raw or qcow2");
    }
    if (disk < 0) {
      throw new CommandFailure(ExitCode.USAGE, "--disk: must be 0 or more");
    }
    checkDirectory();
    checkOutput();
  }

  private void checkOutput() throws CommandFailure {
    if (output.toString().equals("-")) {
      throw new CommandFailure(
          ExitCode.USAGE, "--output: must be a file; a disk is not written in order");
    }
    boolean exists = Files.exists(output, LinkOption.NOFOLLOW_LINKS);
    if (exists && (!force || !Files.isRegularFile(output, LinkOption.NOFOLLOW_LINKS))) {
      throw new CommandFailure(
          ExitCode.REFUSED, "--output: %s exists; --force replaces a file".formatted(output));
    }
  }

  private void checkDirectory() throws CommandFailure {
    Path directory = output.toAbsolutePath().normalize().getParent();
    if (directory == null || !Files.isDirectory(directory)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "--output: no such directory: " + directory);
    }
    if (!Files.isWritable(directory)) {
      throw new CommandFailure(
          ExitCode.REFUSED, "--output: no permission to write in " + directory);
    }
  }

  private void requireDisk(String imageId, int disks) throws CommandFailure {
    if (disk >= disks) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "--disk: image %s has no disk %d, only 0 to %d".formatted(imageId, disk, disks - 1));
    }
  }

  private void publish(PartialDisk part) throws IOException, InterruptedException, CommandFailure {
    CopyOption[] options =
        force
            ? new CopyOption[] {StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING}
            : new CopyOption[0];
    Path converted = CompanionFile.of(output, ".part.qcow2");
    try {
      if (format.equals("qcow2")) {
        Files.deleteIfExists(converted);
        convert(part, converted);
        part.publish(converted, output, options);
      } else {
        part.publish(part.file(), output, options);
      }
    } catch (FileAlreadyExistsException e) {
      checkOutput();
      throw e;
    } finally {
      Files.deleteIfExists(converted);
    }
  }

  private static void convert(PartialDisk part, Path converted)
      throws IOException, InterruptedException {
    try {
      // Otherwise qemu-img would write into a file that another user creates first.
      Files.createFile(converted);
      new QemuImg().convert(InspectedImage.raw(part.file()), ImageFormat.QCOW2, converted);
    } catch (IOException e) {
      throw part.cannotWrite(converted, e);
    }
  }
}
