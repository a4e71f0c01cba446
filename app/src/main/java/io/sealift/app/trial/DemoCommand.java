package io.sealift.app.trial;

import io.sealift.app.run.ForegroundRunner;
import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.cli.command.Subcommand;
import io.sealift.cli.command.image.SandboxOption;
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
import picocli.CommandLine.Mixin;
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

  private final Function<Map<String, String>, CommandLine> commandFactory;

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

  @Mixin private SandboxOption sandbox = new SandboxOption();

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
   * @param commandFactory builds the client command tree for a given set of environment variables
   */
  public DemoCommand(Function<Map<String, String>, CommandLine> commandFactory) {
    this.commandFactory = commandFactory;
  }

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    PrintWriter out = commandOutput.asJson() ? err() : spec().commandLine().getOut();
    Path root;
    Optional<TrialCluster> keptCluster;
    // Validate the user's image first, to fail before the slow cluster startup.
    try (ImportSourceDisks userImage = openUserImage()) {
      root = directory == null ? Files.createTempDirectory("sealift-demo") : directory;
      keptCluster = demonstrate(root, userImage.files(), out);
    }
    String program = spec().root().name();
    if (keptCluster.isPresent()) {
      out.println();
      new WelcomeMessage(
              program,
              root,
              keptCluster.get().endpoint(),
              keptCluster.get().metricsUrl(),
              regions(),
              Optional.empty())
          .lines()
          .forEach(out::println);
      out.flush();
      ForegroundRunner.run(keptCluster.get(), err());
    }
    out.println("Copy an image of yours next: start a cluster with '%s up'.".formatted(program));
    out.flush();
  }

  /** Inspects the file of {@code --image}. Without that option, the result has no disks. */
  private ImportSourceDisks openUserImage()
      throws IOException, InterruptedException, CommandFailure {
    Path tempDirectory = Path.of(System.getProperty("java.io.tmpdir"));
    return ImportSourceDisks.open(
        Optional.ofNullable(image).map(DiskInput.FromFile::new).stream().toList(),
        new ImportFormatResolver(requestedFormat(), false),
        new ImportWorkspace(
            tempDirectory,
            ImportWorkspace.DEFAULT_MAX_UNPACKED_BYTES,
            sandbox.converter(),
            ProgressDisplay.SILENT,
            UserMessages.to(err()::println)),
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Starts a cluster and runs the demo. Returns the cluster with {@code --keep}. Otherwise stops
   * it, and deletes its directory if that is temporary.
   */
  private Optional<TrialCluster> demonstrate(Path root, List<RawDisk> userDisks, PrintWriter out)
      throws IOException, InterruptedException, CommandFailure {
    boolean keepsRunning = false;
    try (GracefulStop stop = GracefulStop.ofThisThread()) {
      try {
        out.println("starting a broker, a coordinator and the agents of three regions in " + root);
        out.flush();
        TrialCluster cluster =
            TrialClusterStarter.start(
                new TrialClusterSettings(root, regions(), Optional.empty()),
                environment(),
                Optional.empty(),
                hints(),
                err());
        try {
          DemoScenario.Outcome outcome = runScenario(cluster, root, userDisks, out);
          commandOutput.result(outcome);
          keepsRunning = keep;
          return keepsRunning ? Optional.of(cluster) : Optional.empty();
        } finally {
          if (!keepsRunning) {
            stop.startCleaning();
            cluster.close();
          }
        }
      } finally {
        if (!keepsRunning && directory == null) {
          Directories.delete(root);
        }
      }
    }
  }

  private DemoScenario.Outcome runScenario(
      TrialCluster cluster, Path root, List<RawDisk> userDisks, PrintWriter out)
      throws IOException, InterruptedException, CommandFailure {
    Path workDirectory = Files.createDirectories(root.resolve("demo"));
    Path file = image;
    if (file == null) {
      file = workDirectory.resolve("disk.raw");
      out.println(
          "creating a disk image of %s: random data, text and holes"
              .formatted(QuantityFormat.bytes(sizeBytes)));
      out.flush();
      DemoImage.write(file, sizeBytes);
    }
    DemoCommandRunner runner =
        new DemoCommandRunner(commandFactory, clientEnvironment(cluster), out, err());
    List<RawDisk> disks = image == null ? List.of(new RawDisk(file, Files.size(file))) : userDisks;
    return new DemoScenario(runner, workDirectory, out, disks).run(file, requestedFormat());
  }

  private Optional<ImageFormat> requestedFormat() {
    return Optional.ofNullable(format);
  }

  private Map<String, String> clientEnvironment(TrialCluster cluster) {
    Map<String, String> variables = new HashMap<>(environment());
    // Hide the home directory, so that the demo cannot change the user's saved logins.
    variables.keySet().removeAll(List.of("HOME", "XDG_CONFIG_HOME"));
    variables.remove(ClientSettings.DIRECTORY);
    variables.remove(ClientSettings.LOGIN);
    variables.put(ClientSettings.ENDPOINT, cluster.endpoint());
    variables.put(ClientSettings.ACCESS_KEY_ID, cluster.administratorKey().id());
    variables.put(ClientSettings.ACCESS_KEY_SECRET, cluster.administratorKey().secret());
    variables.put("SEALIFT_PROGRESS", "always");
    return variables;
  }

  private static List<RegionId> regions() {
    return DemoScenario.REGIONS.stream().map(RegionId::new).toList();
  }
}
