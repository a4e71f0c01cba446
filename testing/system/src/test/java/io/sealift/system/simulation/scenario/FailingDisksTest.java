package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.store.StoreLayout;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.TargetJson;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.system.cluster.FileTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The disk of a store is full, hangs, or returns wrong bytes. */
class FailingDisksTest extends CopyScenario {
  private final byte[] disk = randomDisk(3 * BLOCK);
  private ImageId source;

  @BeforeEach
  void importDisk() throws Exception {
    cluster.start();
    source = importImage(north, "web", disk);
  }

  @Test
  void aTargetWithoutSpaceFailsAloneAndLeavesNothing() throws Exception {
    CopyJobId midway =
        submit(request(source, south, west).withMaxBytesPerSecond(Optional.of(64L << 10)));
    await("a block is stored", () -> target(midway).bytesDone() > 0);
    assertThat(segments(south.storeDirectory())).isNotEmpty();

    south.disk().setFull(true);
    assertOnlyTheSouthLacksSpace(midway);

    // The disk has 100 GiB, and a tenth of it stays free by default.
    south.disk().setFreeBytes((10L << 30) + BLOCK);
    assertOnlyTheSouthLacksSpace(
        submit(request(importImage(north, "db", randomDisk(2 * BLOCK)), south, west)));
    await(
        "nothing is left",
        () ->
            FileTree.files(south.storeDirectory())
                .noneMatch(file -> file.toString().matches(".*/(snapshots|spare)/.*")));
  }

  @Test
  void aCommitThatIsRepeatedOnAFullDiskKeepsTheFinishedCopy() throws Exception {
    CopyJobId job = submit(request(source, south));
    // The steps are short, so that the agent dies before it reports the commit.
    while (FileTree.files(south.storeDirectory())
        .noneMatch(file -> file.endsWith(StoreLayout.MANIFEST_FILE))) {
      assertThat(cluster.simulation().elapsedNanos()).isLessThan(TIMEOUT.toNanos());
      cluster.run(Duration.ofNanos(100_000));
    }
    south.kill();
    south.disk().setFull(true);
    south.start();

    assertContent(awaitImage(job), disk);
  }

  private void assertOnlyTheSouthLacksSpace(CopyJobId id) {
    JobJson job = awaitEnd(id);
    assertThat(job.state().name()).isEqualTo("PARTIALLY_SUCCEEDED");
    assertThat(job.targets())
        .extracting(target -> target.state().name())
        .containsExactly("CREATE_FAILED", "AVAILABLE");
    assertThat(target(id).failure().orElseThrow().code().name()).isEqualTo("NO_SPACE");
  }

  @Test
  void aCorruptBlockFailsItsCopiesByNameAndNobodyElses() throws Exception {
    byte[] other = randomDisk(4096);
    ImageId good = importImage(north, "good", other);
    assertThat(verify(source).state().name()).isEqualTo("SUCCEEDED");
    north.disk().rot(segments(directory(source)).get(0));

    CopyJobId failing = submit(request(source, south, west));
    assertContent(copy(good, south), other);

    assertThat(awaitEnd(failing).state().name()).isEqualTo("FAILED");
    for (TargetJson target : job(failing).targets()) {
      assertThat(target.failure().orElseThrow().code().name()).isEqualTo("SOURCE_CORRUPT");
      assertThat(target.failure().orElseThrow().message()).contains("block 1 of segment 0");
      assertThat(image(target.imageId().orElseThrow()).status().name()).isEqualTo("CREATE_FAILED");
    }
    assertThat(verify(source).failure().orElseThrow()).contains("segment 0", "block");
    assertThat(verify(good).state().name()).isEqualTo("SUCCEEDED");
  }

  private OperationJson verify(ImageId image) {
    var operation =
        JobApi.GET_OPERATION.of(get(ImageApi.VERIFY_IMAGE.of(image.value())).operationId().value());
    await("the check ends", () -> get(operation).state().name().matches("SUCCEEDED|FAILED"));
    return get(operation);
  }

  @Test
  void twoCopiesWithDifferentBadBlocksRepairEachOther() throws Exception {
    List<ImageId> both = List.of(source, copy(source, south));
    List<Path> files = both.stream().map(id -> segments(directory(id)).get(0)).toList();
    north.disk().rot(files.get(0));
    south.disk().rot(files.get(1), BLOCK / 2);

    // Otherwise one repair would start while the other copy still counts as healthy.
    south.stop();
    verify(source);
    north.stop();
    south.start();
    await("the south is ready", south::isReady);
    verify(both.get(1));
    assertThat(both).allMatch(id -> image(id).status() == ImageStatus.DAMAGED);
    north.start();

    await("both are replaced", () -> files.stream().allMatch(Files::notExists));
    for (ImageId id : both) {
      assertContent(id, disk);
    }
  }

  @Test
  void aCopyThatHangsInItsOlderVersionSaysWhyAndEndsWithoutIt() throws Exception {
    cluster.expectError("a read hangs in a store that works");
    cluster.expectError("attempt hangs, giving it up");
    ImageId older = copy(source, south);
    Path file = segments(directory(older)).get(0);
    south.disk().hang(file);
    byte[] next = nextVersion(disk);

    CopyJobId job = submit(request(importImage(north, "web", next), south));

    await("the attempt is given up", () -> gauge(south, MetricNames.ATTEMPTS_STUCK) > 0);
    await(
        "the job says why",
        () ->
            target(job)
                .waitingReason()
                .filter(reason -> reason.code() == FailureCode.STALLED)
                .isPresent());
    assertContent(awaitImage(job), next);
    await("the older version is repaired", () -> Files.notExists(file));
    assertContent(older, disk);
    south.disk().heal();
    await("the thread returns", () -> gauge(south, MetricNames.ATTEMPTS_STUCK) == 0);
  }

  @Test
  void aStoreThatHangsAsAWholeDamagesNoImage() throws Exception {
    CopyJobId job = submit(request(source, south));
    Path files = directory(source);
    north.disk().setHung(true);

    awaitProblem("the store has not answered");
    cluster.run(Duration.ofMinutes(3));
    north.disk().heal();

    assertContent(awaitImage(job), disk);
    awaitStatus(source, ImageStatus.AVAILABLE);
    assertThat(directory(source)).isEqualTo(files);
  }

  @Test
  void aReadErrorIsRepairedFromAnotherSite() throws Exception {
    copy(source, south);
    Path file = segments(directory(source)).get(0);
    north.disk().failReads(file);

    assertContent(copy(source, west), disk);

    await("the image is repaired", () -> Files.notExists(file));
    assertContent(source, disk);
  }
}
