package io.sealift.app.trial;

import io.sealift.app.run.ForegroundRunner;
import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.cli.command.Subcommand;
import io.sealift.cli.terminal.GracefulStop;
import io.sealift.client.ClientSettings;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.input.DiskInput;
import io.sealift.client.input.ImportFormatResolver;
import io.sealift.client.input.ImportSourceDisks;
import io.sealift.client.input.ImportWorkspace;
import io.sealift.client.input.RawDisk;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.report.UserMessages;
import io.sealift.model.RegionId;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code demo}: a cluster of three regions replicates two versions of an image, and rolls back. */
@Command(
    name = "demo",
    description = {
      "Try replication and a rollback on a temporary cluster.",
      "Replicates two versions of a test image to three regions, and compares the exports."
    })
public final class DemoCommand extends Subcommand {
  private static final long DEFAULT_BYTES = 1L << 30;

  private final Function<Map<String, String>, CommandLine> commands;

  @Option(
      names = "--image",
      paramLabel = "FILE",
      description = "Use this image as version 1; by default a generated one.")
  private @Nullable Path image;

  @Option(
      names = "--format",
      paramLabel = "raw|qcow2|vmdk|vhd|vhdx|vdi",
      description = "Format of your image; needed if name and content do not agree.")
  private @Nullable ImageFormat format;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      converter = ByteCountConverter.class,
      description = "Size of the generated image, as 4GiB; by default 1GiB.")
  private long sizeBytes = DEFAULT_BYTES;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory of the cluster; by default a temporary one.")
  private @Nullable Path directory;

  @Option(names = "--keep", description = "Keep the cluster running, and show how to use it.")
  private boolean keep;

  /**
   * Creates the command.
   *
   * @param commands builds the client command tree for a given set of environment variables
   */
  public DemoCommand(Function<Map<String, String>, CommandLine> commands) {
    this.commands = commands;
  }

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    PrintWriter story = printout.asJson() ? err() : spec().commandLine().getOut();
    Path root;
    Optional<TrialCluster> kept;
    // Validate the user's image first, to fail before the slow cluster startup.
    try (ImportSourceDisks own = ownImage()) {
      root = directory == null ? Files.createTempDirectory("sealift-demo") : directory;
      kept = demonstrate(root, own.files(), story);
    }
    String program = spec().root().name();
    if (kept.isPresent()) {
      story.println();
      new WelcomeMessage(
              program,
              root,
              kept.get().endpoint(),
              kept.get().metrics(),
              regions(),
              Optional.empty())
          .lines()
          .forEach(story::println);
      story.flush();
      ForegroundRunner.run(kept.get(), err());
    }
    story.println("Copy an image of yours next: start a cluster with '%s up'.".formatted(program));
    story.flush();
  }

  /** Inspects the file of {@code --image}. Without that option, the result has no disks. */
  private ImportSourceDisks ownImage() throws IOException, InterruptedException, CommandFailure {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    return ImportSourceDisks.open(
        Optional.ofNullable(image).map(DiskInput.FromFile::new).stream().toList(),
        new ImportFormatResolver(stated(), false),
        new ImportWorkspace(
            temporary,
            ImportWorkspace.DEFAULT_UNPACKED_BYTES,
            ProgressDisplay.SILENT,
            UserMessages.to(err()::println)),
        Optional.empty());
  }

  /**
   * Starts a cluster and runs the demo. Returns the cluster with {@code --keep}. Otherwise stops
   * it, and deletes its directory if that is temporary.
   */
  private Optional<TrialCluster> demonstrate(Path root, List<RawDisk> own, PrintWriter story)
      throws IOException, InterruptedException, CommandFailure {
    boolean left = false;
    try (GracefulStop stop = GracefulStop.ofThisThread()) {
      try {
        story.println(
            "starting a broker, a coordinator and the agents of three regions in " + root);
        story.flush();
        TrialCluster cluster =
            TrialClusterStarter.start(
                new TrialClusterSettings(root, regions(), Optional.empty()),
                environment(),
                Optional.empty(),
                program(),
                err());
        try {
          DemoScenario.Outcome outcome = play(cluster, root, own, story);
          printout.result(outcome);
          left = keep;
          return left ? Optional.of(cluster) : Optional.empty();
        } finally {
          if (!left) {
            stop.startCleaning();
            cluster.close();
          }
        }
      } finally {
        if (!left && directory == null) {
          Directories.delete(root);
        }
      }
    }
  }

  private DemoScenario.Outcome play(
      TrialCluster cluster, Path root, List<RawDisk> own, PrintWriter story)
      throws IOException, InterruptedException, CommandFailure {
    Path work = Files.createDirectories(root.resolve("demo"));
    Path file = image;
    if (file == null) {
      file = work.resolve("disk.raw");
      story.println(
          "creating a disk image of %s: random data, text and holes"
              .formatted(QuantityFormat.bytes(sizeBytes)));
      story.flush();
      DemoImage.write(file, sizeBytes);
    }
    DemoCommandRunner line =
        new DemoCommandRunner(commands, clientEnvironment(cluster), story, err());
    List<RawDisk> disks = image == null ? List.of(new RawDisk(file, Files.size(file))) : own;
    return new DemoScenario(line, work, story, disks).play(file, stated());
  }

  private Optional<ImageFormat> stated() {
    return Optional.ofNullable(format);
  }

  private Map<String, String> clientEnvironment(TrialCluster cluster) {
    Map<String, String> client = new HashMap<>(environment());
    // Hide the home directory, so that the demo cannot change the user's saved logins.
    client.keySet().removeAll(List.of("HOME", "XDG_CONFIG_HOME"));
    client.remove(ClientSettings.DIRECTORY);
    client.remove(ClientSettings.LOGIN);
    client.put(ClientSettings.ENDPOINT, cluster.endpoint());
    client.put(ClientSettings.ACCESS_KEY_ID, cluster.administratorKey().id());
    client.put(ClientSettings.ACCESS_KEY_SECRET, cluster.administratorKey().secret());
    client.put("SEALIFT_PROGRESS", "always");
    return client;
  }

  private static List<RegionId> regions() {
    return DemoScenario.REGIONS.stream().map(RegionId::new).toList();
  }
}
