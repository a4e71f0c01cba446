package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command line reads the archive page by page. Job 0 is the newest at the first page. */
class ArchivedJobsTest {
  private final FakeCoordinator coordinator = new FakeCoordinator();

  @AfterEach
  void stop() {
    coordinator.close();
  }

  private static List<String> ids(int from, int to) {
    return IntStream.range(from, to).mapToObj(number -> "j-" + number).toList();
  }

  private void page(int offset, int total, List<String> ids) {
    String jobs =
        ids.stream().map("{\"jobId\":\"%s\"}"::formatted).collect(Collectors.joining(","));
    coordinator.replies.put(
        "GET /v1/jobs?%sstate=ARCHIVED".formatted(offset == 0 ? "" : "offset=" + offset + "&"),
        new FakeCoordinator.Reply(200, "{\"total\":%d,\"jobs\":[%s]}".formatted(total, jobs)));
  }

  private List<String> listed() {
    CliRun run = CliRun.of(coordinator.environment(), "job", "list", "-s", "archived", "--json");
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.json().findValuesAsText("jobId");
  }

  @Test
  void jobsThatAreArchivedMeanwhileDoNotHideOlderOnes() {
    page(0, 200, ids(0, 100));
    page(100, 450, ids(1_000, 1_100));
    page(350, 450, ids(100, 200));

    assertThat(listed()).isEqualTo(ids(0, 200));
  }

  @Test
  void aPageOfUnreadableRecordsDoesNotEndTheList() {
    page(0, 300, ids(0, 100));
    page(100, 300, List.of());
    page(200, 300, ids(100, 200));

    assertThat(listed()).isEqualTo(ids(0, 200));
  }

  /** Twelve tries take longer than a command waits before its work has begun. */
  @Test
  @Tag("slow")
  void aPageThatIsRefusedForAWhileDoesNotEndTheList() {
    page(0, 200, ids(0, 100));
    page(100, 200, ids(100, 200));
    coordinator.busy.put("/v1/jobs?offset=100&state=ARCHIVED", new AtomicInteger(12));

    assertThat(listed()).isEqualTo(ids(0, 200));
  }
}
