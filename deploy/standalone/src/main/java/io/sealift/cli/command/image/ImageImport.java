package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.agent.image.ImageFormat;
import io.sealift.cli.client.JobWatcher;
import io.sealift.cli.client.RestClient;
import io.sealift.cli.client.RestFailure;
import io.sealift.cli.command.ByteCount;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.KeyChoice;
import io.sealift.cli.command.LabelOptions;
import io.sealift.cli.command.ObjectFinder;
import io.sealift.cli.command.Regions;
import io.sealift.cli.command.TransferOption;
import io.sealift.cli.disk.DiskFile;
import io.sealift.cli.disk.ImageUpload;
import io.sealift.cli.disk.LocalFileException;
import io.sealift.cli.disk.TransferRefusedException;
import io.sealift.cli.terminal.Amounts;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.Printout;
import io.sealift.cli.terminal.ProgressDisplay;
import io.sealift.cli.terminal.Wording;
import io.sealift.protocol.StrictJson;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image import}: creates an image in a region from disk image files. */
@Command(
    name = "import",
    description = {
      "Import a disk image file, a block device or standard input as an image.",
      "If the import stops, run the same command again to continue."
    })
public final class ImageImport extends ClientCommand {
  private static final String ANOTHER_TOKEN = "a new import needs another --request-token";
  private static final String KEY = "key";
  private static final String BASE = "base";

  @Parameters(
      paramLabel = "FILE",
      description = {
        "The system disk: a raw, qcow2, vmdk, vhd or OVA file, a block device, or - for standard"
            + " input, as in: zcat web.raw.gz | sealift image import - --name web",
        "One of several disks in an OVA: vm.ova/disk.vmdk"
      })
  private Path file = Path.of("");

  @Option(
      names = "--data-disk",
      paramLabel = "FILE",
      description = "Data disk; repeat the option for more.")
  private List<Path> dataDisks = new ArrayList<>();

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Region to import into; not needed if there is only one.")
  private @Nullable String region;

  @Option(
      names = {"-n", "--name"},
      paramLabel = "NAME",
      description = "Name of the image, 2 to 128 characters; the file's name by default.")
  private @Nullable String name;

  @Mixin private LabelOptions labels = new LabelOptions();

  @Option(
      names = "--format",
      paramLabel = "raw|qcow2|vmdk|vhd",
      description = "Format of the files; needed if names and contents do not agree.")
  private @Nullable ImageFormat format;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = {
        "Your key in that region: its alias, its id, or the beginning of its id. The region's"
            + " service key is alias/acs/ecs. By default, the image gets the region's default key."
      })
  private String key = KeyChoice.DEFAULT;

  @Option(
      names = "--base",
      paramLabel = "NAME",
      description =
          "Older version in that region. Its equal blocks are not sent. By default, Sealift chooses"
              + " one.")
  private @Nullable String base;

  @Mixin private TransferOption transfer = new TransferOption();

  @Option(
      names = "--request-token",
      paramLabel = "TOKEN",
      description = "Continue the import with this token.")
  private @Nullable String requestToken;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      converter = ByteCount.class,
      description = "Expected size of standard input; another size is refused.")
  private @Nullable Long sizeBytes;

  @Mixin private Connections connections = new Connections();

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description =
          "Directory for converted disks and for standard input; the system's by default.")
  private Path temporaryDirectory = Path.of(System.getProperty("java.io.tmpdir"));

  private final InputStream input;

  /**
   * Creates a command that finds its cluster in this environment, and reads {@code -} from the
   * input.
   */
  public ImageImport(Map<String, String> environment, InputStream input) {
    super(environment);
    this.input = input;
  }

  @Override
  protected ExitCode run(RestClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    if (name == null && file.equals(PipedDisk.ARGUMENT)) {
      throw new CommandFailure(ExitCode.USAGE, "--name: is needed with standard input");
    }
    ObjectNode typed = typed(client);
    if (!ImportState.exists(file, typed)) {
      // First, because it may refuse, and the disks may be large.
      resolved(client, typed);
    }
    List<Path> files = new ArrayList<>(List.of(file));
    files.addAll(dataDisks);
    PipedDisk piped = new PipedDisk(input, Optional.ofNullable(sizeBytes));
    try (ImportSource source =
        ImportSource.open(files, Optional.ofNullable(format), temporaryDirectory, piped)) {
      return importDisks(client, printout, source, typed);
    }
  }

  private ExitCode importDisks(
      RestClient client, Printout printout, ImportSource source, ObjectNode typed)
      throws IOException, InterruptedException, CommandFailure {
    ImportState state =
        requestToken == null
            ? ImportState.of(file, typed, source.identities())
            : ImportState.ofToken(requestToken);
    if (state.outdatedJob().isPresent()) {
      String outcome = new ImportJob(client, state.outdatedJob().get()).cancel();
      note("%s has changed since job %s: %s".formatted(file, state.outdatedJob().get(), outcome));
    }
    if (state.resumedJob().isPresent()
        && new ImportJob(client, state.resumedJob().get()).hasFailed()) {
      note("job %s has ended: the import starts again".formatted(state.resumedJob().get()));
      state = state.renewed();
    }
    JsonNode request =
        state.request().isPresent() ? state.request().get() : request(client, typed, source);
    JsonNode accepted = start(client, request, state);
    String jobId = accepted.path("jobId").asText();
    long started = System.nanoTime();
    Transfer chosen = transfer.orThatOf(accepted);
    ImageUpload upload =
        new ImageUpload(source.disks(), connections.count, JobWatcher.PATIENCE, chosen);
    JsonNode job = upload(new ImportJob(client, jobId), upload, state);
    state.delete();
    notResumable();
    ExitCode end = JobWatcher.exitCode(job);
    if (end != ExitCode.DONE) {
      throw new CommandFailure(
          end,
          "import %s: %s%s"
              .formatted(
                  Wording.constant(job.path("state").asText()),
                  JobWatcher.failure(job).orElse("no reason given"),
                  requestToken == null ? "" : "; " + ANOTHER_TOKEN));
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - started);
    String imageId = accepted.path("imageId").asText();
    ObjectNode result =
        StrictJson.mapper().createObjectNode().put("imageId", imageId).put("jobId", jobId);
    result.set("region", request.path("region"));
    printout.result(result.put("sentBytes", upload.sentBytes()));
    printout.line(imageId);
    String imageName = request.path("name").asText();
    long sizeBytes = source.disks().stream().mapToLong(DiskFile::sizeBytes).sum();
    note(
        "Imported as %s: size %s, sent %s"
            .formatted(
                imageName, Amounts.bytes(sizeBytes), Amounts.moved(upload.sentBytes(), elapsed)));
    if (isInteractive()) {
      String image = nameOrId(client, imageName, imageId);
      suggest("copy it", "image copy %s --to REGION".formatted(image));
    }
    return ExitCode.DONE;
  }

  /** The image's name, or its id if other images have the same name. */
  private static String nameOrId(RestClient client, String name, String imageId)
      throws InterruptedException {
    try {
      JsonNode found =
          new ObjectFinder(client).find(ObjectFinder.Kind.IMAGE, name, Optional.empty());
      return found.path("imageId").asText().equals(imageId) ? name : imageId;
    } catch (CommandFailure | IOException e) {
      return imageId;
    }
  }

  private JsonNode start(RestClient client, JsonNode request, ImportState state)
      throws IOException, InterruptedException {
    state.write(request, Optional.empty());
    try {
      JsonNode accepted =
          client
              .withPatience(JobWatcher.START_PATIENCE)
              .postRepeatable(
                  "/v1/imports", request.<ObjectNode>deepCopy().put("requestToken", state.token()));
      boolean found = state.write(request, Optional.of(accepted.path("jobId").asText()));
      if (found || requestToken != null) {
        resumable();
      } else {
        resumable("--request-token", state.token());
      }
      return accepted;
    } catch (RestFailure e) {
      if (e.refused()) {
        state.withdraw(e);
      }
      throw e;
    }
  }

  /** Returns the ended job. Cancels the job when another try cannot succeed. */
  private JsonNode upload(ImportJob job, ImageUpload upload, ImportState state)
      throws IOException, InterruptedException, CommandFailure {
    try (ProgressDisplay display = progress()) {
      return job.run(upload, new ShownTransfer(display, "import", () -> "sending", this::note));
    } catch (IOException e) {
      boolean passing =
          !(e instanceof LocalFileException
              || e instanceof TransferRefusedException
              || (e instanceof RestFailure refusal && refusal.refused()));
      if (passing) {
        throw e;
      }
      notResumable();
      state.delete();
      throw new CommandFailure(
          ExitCode.FAILED,
          "%s; %s%s"
              .formatted(
                  e.getMessage(), job.cancel(), requestToken == null ? "" : "; " + ANOTHER_TOKEN),
          e);
    }
  }

  /** The request without the disks, with the key and the base as the user typed them. */
  private ObjectNode typed(RestClient client)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode request =
        StrictJson.mapper()
            .createObjectNode()
            .put("region", Regions.choose(client, Optional.ofNullable(region)))
            .put("name", name == null ? nameOf(file) : name);
    labels.addTo(request);
    return request.put(KEY, key).put(BASE, base);
  }

  private ObjectNode request(RestClient client, ObjectNode typed, ImportSource source)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode request = resolved(client, typed);
    ArrayNode disks = request.putArray("disks");
    source.disks().forEach(disk -> disks.addObject().put("sizeBytes", disk.sizeBytes()));
    return request;
  }

  /** The request without the disks, with the ids of the key and the base. */
  private ObjectNode resolved(RestClient client, ObjectNode typed)
      throws IOException, InterruptedException, CommandFailure {
    String chosen = typed.path("region").asText();
    ObjectNode request = typed.deepCopy().remove(List.of(KEY, BASE));
    KeyChoice.addTo(request, client, chosen, key);
    transfer.addTo(request);
    if (base != null) {
      addBase(request, client, chosen, base);
    }
    return request;
  }

  private void addBase(ObjectNode request, RestClient client, String chosen, String older)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> found =
        new ObjectFinder(client)
            .idOfOlderVersion(ObjectFinder.Kind.IMAGE, older, chosen, requestToken != null);
    if (found.isPresent()) {
      request.put("baseId", found.get());
    } else {
      note(
          "--base: region %s has no single image \"%s\"; Sealift chooses the older version"
              .formatted(chosen, older));
      base = null;
    }
  }

  /** The name for the image of a file: {@code web} for {@code /vms/web.qcow2}. */
  static String nameOf(Path file) {
    String stem = file.getFileName().toString().replaceFirst("(?<=.)\\.[A-Za-z][A-Za-z0-9]*$", "");
    String allowed = stem.replaceAll("[^\\p{L}\\p{N}.:_-]+", "-");
    return allowed.matches("\\p{L}.+") ? allowed : "image-" + allowed;
  }
}
