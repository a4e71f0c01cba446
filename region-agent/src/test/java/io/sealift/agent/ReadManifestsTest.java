package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.ManifestPage;
import io.sealift.protocol.message.ReportMessage.ManifestsRead;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.ReportMessage.TargetCommitted;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an agent tells of the snapshots in its store, and of which it tells why not. */
@Tag("gate")
class ReadManifestsTest {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(40_000, 4096, 16_384);
  private static final KeyId KEY = new KeyId("key-9");

  @TempDir Path directory;
  private final byte[] disk = new byte[40_000];
  private FakeCoordinator cluster;

  @BeforeEach
  void start() throws Exception {
    new Random(3).nextBytes(disk);
    cluster = new FakeCoordinator(directory);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void change(TestRegion region, TaskMessage.KeyAction action) throws Exception {
    region.run(
        new TaskMessage.ChangeKey(
            cluster.head(region),
            action,
            KEY,
            FakeCoordinator.ACCOUNT,
            "",
            Optional.empty(),
            Optional.empty()));
  }

  private List<ManifestPage> read(TestRegion region, Optional<SnapshotId> after) throws Exception {
    int before = region.reporter.published(ManifestPage.class).size();
    FakeCoordinator.expect(
        region.run(new TaskMessage.ReadManifests(cluster.head(region), after)),
        ManifestsRead.class);
    List<ManifestPage> pages = region.reporter.published(ManifestPage.class);
    return pages.subList(before, pages.size());
  }

  private List<DiscoveredSnapshot> parts(TestRegion region) throws Exception {
    return read(region, Optional.empty()).stream()
        .flatMap(page -> page.snapshots().stream())
        .toList();
  }

  @Test
  void aCancelledRebuildReadsNothing() throws Exception {
    TestRegion region = cluster.north;
    TaskHeader head = cluster.head(region);
    TargetDirective cancel = new TargetDirective(TargetDirective.State.CANCELLED, Optional.empty());
    region
        .services
        .directives()
        .apply(new JobDirectives(head.jobId(), Map.of(region.region, cancel)));

    AttemptFailed failed =
        FakeCoordinator.expect(
            region.run(new TaskMessage.ReadManifests(head, Optional.empty())), AttemptFailed.class);

    assertThat(failed.code()).isEqualTo(FailureCode.CANCELLED);
  }

  private String problem(TestRegion region, String snapshot) throws Exception {
    List<ManifestPage> pages = read(region, Optional.empty());
    assertThat(pages.stream().flatMap(page -> page.snapshots().stream()))
        .extracting(DiscoveredSnapshot::snapshotId)
        .doesNotContain(new SnapshotId(snapshot));
    return pages.stream()
        .flatMap(page -> page.problems().stream())
        .filter(problem -> problem.snapshotId().value().equals(snapshot))
        .map(problem -> problem.reason().text())
        .findFirst()
        .orElseThrow();
  }

  private static Path snapshot(TestRegion region, String id) {
    return region.directory.resolve("store/snapshots").resolve(id);
  }

  private static List<Path> segments(TestRegion region, String id) throws IOException {
    try (Stream<Path> files = Files.list(snapshot(region, id))) {
      return files.filter(file -> file.toString().endsWith(".seg")).sorted().toList();
    }
  }

  private static Map<Path, Object> files(TestRegion region) throws IOException {
    Map<Path, Object> found = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(region.directory.resolve("store"))) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        found.put(path, Files.readAttributes(path, "unix:ino,size,lastModifiedTime"));
      }
    }
    return found;
  }

  private List<SegmentReceipt> receipts(TestRegion region, SnapshotId snapshot) {
    return region.reporter.published(SegmentSealed.class).stream()
        .filter(report -> report.snapshotId().equals(snapshot))
        .map(SegmentSealed::receipt)
        .toList();
  }

  /** Returns the report of the snapshot's commit. */
  private static CommittedSnapshot committed(TestRegion region, SnapshotId snapshot) {
    return region.reporter.published(TargetCommitted.class).stream()
        .flatMap(report -> report.snapshots().stream())
        .filter(committed -> committed.snapshotId().equals(snapshot))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aSnapshotIsToldOfAsItWasReportedWhenItWasMade() throws Exception {
    SourceSnapshot source = cluster.imported(cluster.north, "s-b", GEOMETRY, disk);
    change(cluster.south, TaskMessage.KeyAction.CREATE);
    SnapshotPlan copy = cluster.copyPlan(new SnapshotId("s-c"), source);
    cluster.copied(
        cluster.south, KeyReference.of(KEY), copy, receipts(cluster.north, source.snapshotId()));
    Map<Path, Object> before = files(cluster.south);

    DiscoveredSnapshot imported = parts(cluster.north).get(0);
    DiscoveredSnapshot copied = parts(cluster.south).get(0);

    assertThat(imported.snapshotId()).isEqualTo(source.snapshotId());
    assertThat(imported.geometry()).isEqualTo(GEOMETRY);
    assertThat(imported.digest()).isEqualTo(new TestDisk(GEOMETRY, disk).hashes().digest());
    assertThat(imported.prepared().sealId()).isEqualTo(source.sealId());
    assertThat(imported.key()).isEqualTo(KeyReference.DEFAULT);
    assertThat(imported.keyOwner()).isEmpty();
    assertThat(imported.catalog()).isEqualTo(FakeCoordinator.CATALOG);
    assertThat(imported.damage()).isEmpty();
    assertThat(snapshot(cluster.north, "s-b").resolve("manifest.json"))
        .content()
        .doesNotContain("payroll");
    assertThat(imported.committed())
        .isEqualTo(committed(cluster.north, source.snapshotId()))
        .matches(committed -> committed.segments().cardinality() == 3);
    assertThat(copied.snapshotId()).isEqualTo(copy.snapshotId());
    assertThat(copied.digest()).isEqualTo(imported.digest());
    assertThat(copied.key()).isEqualTo(KeyReference.of(KEY));
    assertThat(copied.keyOwner()).contains(FakeCoordinator.ACCOUNT);

    assertThat(copied.committed()).isEqualTo(committed(cluster.south, copy.snapshotId()));
    assertThat(read(cluster.south, Optional.empty()).get(0).keys())
        .extracting(KeyDescription::keyId)
        .contains(KEY);
    assertThat(files(cluster.south)).isEqualTo(before);
  }

  @Test
  void whatWasToldBeforeIsNotToldAgain() throws Exception {
    cluster.imported(cluster.north, "s-b", GEOMETRY, disk);
    cluster.imported(cluster.north, "s-a", GEOMETRY, disk);

    assertThat(parts(cluster.north))
        .extracting(DiscoveredSnapshot::snapshotId)
        .containsExactly(new SnapshotId("s-a"), new SnapshotId("s-b"));
    assertThat(
            read(cluster.north, Optional.of(new SnapshotId("s-a"))).stream()
                .flatMap(page -> page.snapshots().stream()))
        .extracting(DiscoveredSnapshot::snapshotId)
        .containsExactly(new SnapshotId("s-b"));
  }

  @Test
  void aDamagedManifestIsNamedWithItsReason() throws Exception {
    cluster.imported(cluster.north, "s-a", GEOMETRY, disk);
    cluster.imported(cluster.north, "s-good", GEOMETRY, disk);
    Path manifest = snapshot(cluster.north, "s-a").resolve("manifest.json");
    String text = Files.readString(manifest);
    int digit = text.indexOf("\"digest\":\"") + "\"digest\":\"".length();
    char other = text.charAt(digit) == '0' ? '1' : '0';
    byte[] altered =
        (text.substring(0, digit) + other + text.substring(digit + 1))
            .getBytes(StandardCharsets.UTF_8);
    Files.write(manifest, altered);

    assertThat(problem(cluster.north, "s-a"))
        .isEqualTo("cannot verify the manifest of snapshot s-a: not written under this data key");
    assertThat(parts(cluster.north))
        .extracting(DiscoveredSnapshot::snapshotId)
        .containsExactly(new SnapshotId("s-good"));

    Files.writeString(manifest, text.substring(0, 100));
    assertThat(problem(cluster.north, "s-a")).startsWith("manifest of snapshot s-a: ");
  }

  @Test
  void theFilesOfAnAttemptThatDidNotCommitAreLeftAlone() throws Exception {
    cluster.prepare(
        cluster.north,
        KeyReference.DEFAULT,
        new TestDisk(GEOMETRY, disk).plan(new SnapshotId("s-a")),
        List.of());
    Files.write(snapshot(cluster.north, "s-a").resolve("00000000-a-1.seg"), new byte[] {1});

    assertThat(problem(cluster.north, "s-a"))
        .isEqualTo("it has no manifest: its copy or import was not finished");
    assertThat(segments(cluster.north, "s-a")).hasSize(1);
  }

  @Test
  void aManifestOfAnotherRegionIsNotTakenForOnesOwn() throws Exception {
    cluster.imported(cluster.south, "s-a", GEOMETRY, disk);
    Path brought = Files.createDirectory(snapshot(cluster.north, "s-a"));
    Files.copy(
        snapshot(cluster.south, "s-a").resolve("manifest.json"), brought.resolve("manifest.json"));
    cluster.imported(cluster.north, "s-b", GEOMETRY, disk);
    Files.copy(
        snapshot(cluster.north, "s-b").resolve("manifest.json"),
        Files.createDirectory(snapshot(cluster.north, "s-c")).resolve("manifest.json"));

    assertThat(problem(cluster.north, "s-a"))
        .isEqualTo("manifest of snapshot s-a belongs to another snapshot");
    assertThat(problem(cluster.north, "s-c"))
        .isEqualTo("manifest of snapshot s-c belongs to another snapshot");
  }

  @Test
  void aSnapshotWithAMissingOrCutFileIsReportedAsDamaged() throws Exception {
    cluster.imported(cluster.north, "s-a", GEOMETRY, disk);
    cluster.imported(cluster.north, "s-b", GEOMETRY, disk);
    Files.delete(segments(cluster.north, "s-a").get(1));
    Path shortened = segments(cluster.north, "s-b").get(2);
    byte[] bytes = Files.readAllBytes(shortened);
    Files.write(shortened, Arrays.copyOf(bytes, 5_000));

    assertThat(parts(cluster.north))
        .extracting(found -> found.damage().orElseThrow().text())
        .containsExactly(
            "segment 1 of snapshot s-a is missing from the region's store",
            "segment 2 of snapshot s-b has 5000 bytes and should have %d".formatted(bytes.length));
  }

  @Test
  void anUnmountedStoreIsNotReportedAsEmpty() throws Exception {
    cluster.imported(cluster.north, "s-a", GEOMETRY, disk);
    Path store = cluster.north.directory.resolve("store");
    Files.move(store, store.resolveSibling("unmounted"));
    Files.createDirectory(store);

    assertThat(
            cluster.north.run(
                new TaskMessage.ReadManifests(cluster.head(cluster.north), Optional.empty())))
        .isInstanceOf(ReportMessage.AttemptFailed.class);
  }

  @Test
  void aSnapshotUnderADisabledKeyIsToldOfOnceTheKeyIsEnabled() throws Exception {
    SourceSnapshot source = cluster.imported(cluster.north, "s-a", GEOMETRY, disk);
    change(cluster.south, TaskMessage.KeyAction.CREATE);
    cluster.copied(
        cluster.south,
        KeyReference.of(KEY),
        cluster.copyPlan(new SnapshotId("s-c"), source),
        receipts(cluster.north, source.snapshotId()));
    change(cluster.south, TaskMessage.KeyAction.DISABLE);
    assertThat(problem(cluster.south, "s-c")).isEqualTo("key key-9 is disabled");
    assertThat(
            read(cluster.south, Optional.empty()).stream()
                .flatMap(page -> page.problems().stream()))
        .singleElement()
        .extracting(ManifestProblem::keyId)
        .isEqualTo(Optional.of(KEY));

    change(cluster.south, TaskMessage.KeyAction.ENABLE);

    assertThat(parts(cluster.south)).hasSize(1);
  }
}
