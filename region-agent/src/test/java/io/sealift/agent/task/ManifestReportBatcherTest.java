package io.sealift.agent.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.EpochFence;
import io.sealift.agent.attempt.Reporter;
import io.sealift.agent.attempt.StopPolicy;
import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.ManifestPage;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How manifests are cut into messages. */
class ManifestReportBatcherTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final KeyId KEY = new KeyId("key-1");
  private static final int RECORD_BYTES = 1 << 20;

  private final List<ManifestPage> sent = new ArrayList<>();
  private final ManifestReportBatcher batcher =
      new ManifestReportBatcher(
          new AttemptContext(
              new AttemptContext.Dependencies(
                  SystemRuntime.INSTANCE,
                  new AgentId("south-1"),
                  new TargetDirectives(SystemRuntime.INSTANCE, SOUTH),
                  new TicketVerifier(SystemRuntime.INSTANCE.monotonic()),
                  new Reporter() {
                    @Override
                    public void sendBestEffort(ReportMessage message) {}

                    @Override
                    public void publish(ReportMessage message) {
                      sent.add((ManifestPage) message);
                    }
                  },
                  () -> false,
                  new EpochFence()),
              new TraceParentFactory().newTrace(),
              new TaskHeader(new TaskId("t-1"), 1, new CopyJobId("j-1"), SOUTH),
              new AttemptId("a-1"),
              StopPolicy.NEVER),
          Optional.empty());

  private static KeyDescription key(String description) {
    return new KeyDescription(
        KEY,
        SOUTH,
        Optional.empty(),
        KeyState.ENABLED,
        1,
        description,
        Instant.EPOCH,
        Optional.empty(),
        Optional.empty(),
        0);
  }

  /** A snapshot with the longest wrapped key and the most segments. */
  private static DiscoveredSnapshot found(String name, int catalogCharacters) {
    SnapshotId id = new SnapshotId(name);
    int segments = ManifestCodec.MAX_SEGMENTS;
    return new DiscoveredSnapshot(
        new SnapshotGeometry(segments * 4096L, 4096, 4096),
        DiskDigest.of(new byte[32]),
        new PreparedSnapshot(id, new SealId("c-1"), new WrappedKey(KEY, 1, "x".repeat(4096))),
        KeyReference.DEFAULT,
        Optional.empty(),
        new CommittedSnapshot(id, "ab".repeat(32), "f".repeat(segments / 4), 1, 2),
        new SerializedCatalogEntry("\u20ac".repeat(catalogCharacters)),
        Optional.of(new UntrustedText("x".repeat(10_000))));
  }

  private void assertNoneIsTooLong() {
    JsonMessageCodec<ReportMessage> codec = JsonMessageCodec.of(ReportMessage.class);
    assertThat(sent).allMatch(page -> codec.encode(page).length < RECORD_BYTES * 3 / 4);
  }

  @Test
  void manySnapshotsKeysAndProblemsAreManyMessages() throws Exception {
    for (int i = 0; i < 100; i++) {
      batcher.add(key("\u20ac".repeat(8192)));
    }
    for (int i = 0; i < 100; i++) {
      batcher.add(found("s-" + i, i % 25 == 0 ? SerializedCatalogEntry.MAX_CHARACTERS : 1_300));
      batcher.add(
          new ManifestProblem(
              new SnapshotId("s-p" + i),
              FailureCode.SOURCE_GONE,
              new UntrustedText("line\n" + "x".repeat(10_000)),
              Optional.empty(),
              Optional.empty()));
    }
    assertThat(batcher.finish().last()).contains(new SnapshotId("s-p99"));

    assertThat(sent.stream().mapToInt(page -> page.keys().size()).sum()).isEqualTo(100);
    assertThat(sent.stream().mapToInt(page -> page.snapshots().size()).sum()).isEqualTo(100);
    assertThat(sent.stream().flatMap(page -> page.problems().stream()))
        .hasSize(100)
        .allMatch(problem -> problem.reason().text().matches("line\\?x{994}…"));
    assertNoneIsTooLong();
  }

  @Test
  void nothingIsNoMessage() throws Exception {
    assertThat(batcher.finish().last()).isEmpty();
    assertThat(sent).isEmpty();
  }
}
