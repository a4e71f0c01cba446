package io.sealift.benchmark.product;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.app.Sealift;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.trial.TrialCluster;
import io.sealift.app.trial.TrialClusterSettings;
import io.sealift.benchmark.image.TestImage;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageJson.ImageDisk;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionApi.RegionsChange;
import io.sealift.protocol.api.RegionChange;
import io.sealift.protocol.api.RegionChangeBuilder;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.json.StrictJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine;

/** A cluster with two regions in one directory, used through its API. */
public final class BenchCluster implements AutoCloseable {
  /** The name of the measured images. Each one is the older version of the next. */
  public static final String IMAGE_NAME = "bench-image";

  public static final RegionId SOURCE = new RegionId("north");

  public static final RegionId TARGET = new RegionId("south");

  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final long POLL_MILLIS = 20;

  private final TrialClusterSettings plan;
  private TrialCluster cluster;

  private BenchCluster(TrialClusterSettings plan) throws IOException, InterruptedException {
    this.plan = plan;
    this.cluster = run(plan);
  }

  /** Starts a cluster with one agent in each region, and returns when they are registered. */
  public static BenchCluster start(Path directory) throws IOException, InterruptedException {
    return start(directory, Optional.empty());
  }

  /** Like {@link #start(Path)}, but uses an existing Kafka if its addresses are given. */
  public static BenchCluster start(Path directory, Optional<String> kafkaServers)
      throws IOException, InterruptedException {
    return new BenchCluster(
        new TrialClusterSettings(directory, List.of(SOURCE, TARGET), kafkaServers));
  }

  /** Stops the cluster but keeps its files, so that it does not disturb other measurements. */
  public void stop() throws IOException {
    cluster.close();
  }

  /** Starts the stopped cluster again. */
  public void resume() throws IOException, InterruptedException {
    cluster = run(plan);
  }

  /** Restarts the cluster, so that everybody reaches the source's blocks through this link. */
  public void moveBehind(SlowLink link) throws IOException, InterruptedException {
    stop();
    SlowLink.Route route = link.newRoute();
    SettingsFile agent = new SettingsFile(Role.AGENT, plan.layout().site(SOURCE));
    agent.set("agent.block-port", route.farPort());
    agent.set("agent.advertised-block-port", route.nearPort());
    agent.save();
    resume();
  }

  /** Starts the cluster. A failure needs no cleanup, because it ends the whole program. */
  private static TrialCluster run(TrialClusterSettings plan)
      throws IOException, InterruptedException {
    try {
      TrialCluster cluster =
          TrialCluster.start(
              plan,
              Map.of(),
              () -> {},
              notice -> {
                throw new IllegalStateException(notice);
              });
      cluster.awaitAgents();
      return cluster;
    } catch (CommandFailure | TimeoutException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Starts or ends the scrub of the source region, and returns when it has. */
  void scrub(boolean runs) throws IOException, InterruptedException {
    RegionChange change =
        RegionChangeBuilder.builder().scrubEverySeconds(Optional.of(runs ? 1L : 0L)).build();
    client().call(RegionApi.CHANGE_REGIONS, new RegionsChange(List.of(SOURCE.value()), change));
    await("the scrub", () -> runs == isScrubbing());
  }

  private boolean isScrubbing() throws IOException, InterruptedException {
    return client().call(RegionApi.LIST_REGIONS).regions().stream()
        .anyMatch(region -> region.scrub().running());
  }

  /** Reads the current metrics of the source region's agent. */
  AgentCounters sourceCounters() throws IOException {
    return AgentCounters.read(cluster, AgentId.of(SOURCE, 1));
  }

  /** Stops a region's agent, so that another process can take its place. */
  public void stopAgent(RegionId region) {
    cluster.stopAgent(AgentId.of(region, 1));
  }

  /** The command that runs a region's agent as its own process. */
  public List<String> agentCommand(RegionId region) {
    Path settings = Role.AGENT.fileIn(plan.layout().site(region).settings());
    return List.of(UserCommands.launcher(), "region-agent", "--config=" + settings);
  }

  /** The directory for the option {@code --dir} of a command. */
  Path directory() {
    return plan.layout().root();
  }

  ApiClient client() {
    return cluster.client();
  }

  /**
   * Imports an image with the command line, and returns its id.
   *
   * @throws IOException also if the name has this content already, so that nothing was imported
   */
  public String importImage(RegionId region, String name, TestImage image) throws IOException {
    JsonNode imported =
        runCommand(
            "image",
            "import",
            "--region",
            region.value(),
            "--name",
            name,
            "--format",
            "raw",
            // The cases import unrelated disks under one name.
            "--force",
            image.file().toString());
    if (imported.path("upToDate").asBoolean()) {
      throw new IOException("nothing was imported: %s has this content already".formatted(name));
    }
    return imported.path("imageId").asText();
  }

  /** Runs a command in this process, and returns its JSON. */
  JsonNode runCommand(String... arguments) throws IOException {
    StringWriter result = new StringWriter();
    StringWriter complaints = new StringWriter();
    CommandLine program =
        Sealift.program(
            Map.of(ClientSettings.DIRECTORY, plan.layout().root().toString()),
            new ByteArrayInputStream(new byte[0]));
    List<String> words = new ArrayList<>(List.of(arguments));
    words.add("--json");
    int code =
        program
            .setOut(new PrintWriter(result))
            .setErr(new PrintWriter(complaints))
            .execute(words.toArray(String[]::new));
    if (code != 0) {
      throw new IOException("sealift ended with %d: %s".formatted(code, complaints));
    }
    return StrictJson.mapper().readTree(result.toString());
  }

  ImageDisk firstDisk(String imageId) throws IOException, InterruptedException {
    return client().call(ImageApi.GET_IMAGE.of(imageId)).disks().get(0);
  }

  /** The manifest file of a disk in the source region. */
  byte[] manifest(ImageDisk disk) throws IOException {
    return Files.readAllBytes(
        files(SOURCE).resolve(disk.snapshotId().value()).resolve("manifest.json"));
  }

  /** Returns the directory with the region's store and keys. */
  public Path region(RegionId region) {
    return plan.layout().site(region).data();
  }

  private Path files(RegionId region) {
    return region(region).resolve("store/snapshots");
  }

  /** Deletes the patches that a region keeps, so that the next copy cannot use them. */
  void deletePatches(RegionId region) throws IOException {
    deleteFiles(region(region).resolve("store/spare"));
  }

  /** Deletes all files recursively. Leaves the directories, because the agent may expect them. */
  private static void deleteFiles(Path directory) throws IOException {
    for (Path entry : Directories.list(directory)) {
      if (Files.isDirectory(entry)) {
        deleteFiles(entry);
      } else {
        Files.deleteIfExists(entry);
      }
    }
  }

  /** Deletes an image and waits until its files are gone. */
  public void delete(RegionId region, String imageId) throws IOException, InterruptedException {
    List<Path> folders = new ArrayList<>();
    for (ImageDisk disk : client().call(ImageApi.GET_IMAGE.of(imageId)).disks()) {
      folders.add(files(region).resolve(disk.snapshotId().value()));
    }
    client().call(ImageApi.DELETE_IMAGE.of(imageId));
    await("deletion", () -> folders.stream().noneMatch(Files::exists));
  }

  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  void await(String what, Condition condition) throws IOException, InterruptedException {
    await(what, 0, condition);
  }

  /** Waits for work on this much data. The timeout grows by {@link #TIMEOUT} for each GiB. */
  void await(String what, long dataBytes, Condition condition)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.multipliedBy(1 + (dataBytes >> 30)).toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("timed out waiting for " + what);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  @Override
  public void close() throws IOException {
    stop();
  }
}
