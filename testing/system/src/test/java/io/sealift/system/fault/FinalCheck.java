package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;

/** What must hold once all faults are over and all users are served. */
final class FinalCheck {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final FaultyCluster cluster;
  private final Terminal terminal;
  private final List<User> users;
  private final RunLog log;

  FinalCheck(FaultyCluster cluster, List<User> users, RunLog log) {
    this.log = log;
    this.cluster = cluster;
    this.users = users;
    terminal = cluster.terminal();
  }

  void run(Set<String> explained) {
    ageFiles();
    everyJobHasEnded(explained);
    log.note("every job has ended");
    everyImageIsItsDisk();
    log.note("every image is its disk");
    onlyFilesOfImagesAreLeft();
    log.note("the stores hold images only");
    deletedImagesLeaveNothing();
    log.note("the stores are empty after all images were deleted");
    nobodyLeavesTemporaryFiles();
    log.note("no conversion runs and no temporary file is left");
  }

  /** Files that nothing names are deleted when they are old; here they are so at once. */
  private void ageFiles() {
    FileTime old = FileTime.from(Instant.now().minus(Duration.ofDays(1)));
    for (Path file : storeFiles()) {
      try {
        Files.setLastModifiedTime(file, old);
      } catch (java.nio.file.NoSuchFileException e) {
        // Deleted meanwhile, as it should be.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void everyJobHasEnded(Set<String> explained) {
    Awaitility.await("the end of every job")
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(elements("/v1/jobs", "jobs"))
                .noneMatch(job -> job.path("state").asText().equals("RUNNING")));
    for (JsonNode job : elements("/v1/jobs", "jobs").toList()) {
      for (JsonNode target : job.path("targets")) {
        if (!target.path("state").asText().equals("AVAILABLE")) {
          assertThat(target.path("failure").path("code").asText())
              .as("a failure that a fault explains, of job %s", job)
              .isIn(explained);
        }
      }
    }
    assertThat(elements("/v1/images", "images"))
        .allMatch(
            image -> Set.of("AVAILABLE", "CREATE_FAILED").contains(image.path("status").asText()));
  }

  private void everyImageIsItsDisk() {
    List<JsonNode> images = available();
    for (User user : users) {
      List<JsonNode> own =
          images.stream()
              .filter(image -> image.path("name").asText().startsWith(user.name()))
              .toList();
      assertThat(own).as("images of %s", user.name()).hasSizeGreaterThanOrEqualTo(5);
    }
    cluster.images().assertAllAreTheirDisks(terminal);
  }

  private void onlyFilesOfImagesAreLeft() {
    Awaitility.await("nothing but files of images")
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(unnamedFiles()).isEmpty());
  }

  /** Segments that no manifest of an available image names, and what else lies among them. */
  private Set<Path> unnamedFiles() {
    Set<String> snapshots =
        available().stream()
            .flatMap(image -> StreamSupport.stream(image.path("disks").spliterator(), false))
            .map(disk -> disk.path("snapshotId").asText())
            .collect(Collectors.toSet());
    Set<Path> unnamed = new TreeSet<>();
    for (Path file : storeFiles()) {
      if (!isNamed(file, snapshots)) {
        unnamed.add(cluster.directory().relativize(file));
      }
    }
    // Objects cannot be aged, so a bucket may keep stray segments until their image is deleted.
    inBucket().stream()
        .filter(name -> !snapshots.contains(name))
        .forEach(name -> unnamed.add(Path.of("bucket", name)));
    return unnamed;
  }

  private Set<String> inBucket() {
    return cluster.servers().map(RegionServers::contents).orElse(Set.of());
  }

  private static boolean isNamed(Path file, Set<String> snapshots) {
    Path manifest = file.resolveSibling("manifest.json");
    if (!snapshots.contains(
        String.valueOf(Objects.requireNonNull(manifest.getParent()).getFileName()))) {
      return false;
    }
    String attempt =
        String.valueOf(file.getFileName()).replaceFirst("^\\d+-", "").replace(".seg", "");
    try {
      return file.equals(manifest) || Files.readString(manifest).contains(attempt);
    } catch (IOException e) {
      return false;
    }
  }

  private void deletedImagesLeaveNothing() {
    elements("/v1/images", "images")
        .forEach(image -> terminal.here("image", "delete", image.path("imageId").asText()));
    Awaitility.await("empty stores")
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          assertThat(storeFiles()).isEmpty();
          assertThat(inBucket()).isEmpty();
          assertThat(
                  FaultyCluster.REGIONS.stream()
                      .flatMap(region -> filesUnder(cluster.store(region).resolve("spare"))))
              .isEmpty();
        });
  }

  /** Beside the stores: what agents exchange and convert, and what clients convert and export. */
  private void nobodyLeavesTemporaryFiles() {
    Set<Path> disks =
        users.stream().flatMap(user -> user.disks().values().stream()).collect(Collectors.toSet());
    Path clients = Objects.requireNonNull(disks.iterator().next().getParent());
    Awaitility.await("no temporary files")
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          assertThat(conversions(clients)).as("running conversions").isEmpty();
          assertThat(filesUnder(clients)).allMatch(disks::contains);
          assertThat(filesUnder(cluster.directory().resolve("agents")))
              .as("scratch files")
              .allMatch(file ->
                  file.toString().contains("lock")
                      || file.toString().contains(".view/")
                      || file.endsWith("keyring/known-addresses")
                      || file.endsWith("backups/recovery-key.pub"));
        });
  }

  /** Converters and their sandboxes that have a file of this directory open, deleted or not. */
  private static List<String> conversions(Path directory) {
    return ProcessHandle.allProcesses()
        .filter(process -> process.info().command().orElse("").matches(".*/(qemu-img|bwrap)"))
        .filter(process -> hasOpen(process.pid(), directory))
        .map(process -> process.info().commandLine().orElse("qemu-img"))
        .toList();
  }

  private static boolean hasOpen(long process, Path directory) {
    try (Stream<Path> open = Files.list(Path.of("/proc", Long.toString(process), "fd"))) {
      for (Path descriptor : open.toList()) {
        if (Files.readSymbolicLink(descriptor).startsWith(directory)) {
          return true;
        }
      }
    } catch (IOException | UncheckedIOException e) {
      return false; // It has ended meanwhile.
    }
    return false;
  }

  private List<Path> storeFiles() {
    return FaultyCluster.REGIONS.stream()
        .map(region -> cluster.store(region).resolve("snapshots"))
        .flatMap(FinalCheck::filesUnder)
        .toList();
  }

  private static Stream<Path> filesUnder(Path directory) {
    if (!Files.exists(directory)) {
      return Stream.empty();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<JsonNode> available() {
    return elements("/v1/images", "images")
        .filter(image -> image.path("status").asText().equals("AVAILABLE"))
        .toList();
  }

  private Stream<JsonNode> elements(String path, String field) {
    return StreamSupport.stream(terminal.get(path).path(field).spliterator(), false);
  }
}
