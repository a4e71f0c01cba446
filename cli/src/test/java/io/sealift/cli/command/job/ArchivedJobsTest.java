package io.sealift.cli.command.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.WithCoordinator;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command line reads the archive in pages of 100 jobs. */
@Tag("gate")
class ArchivedJobsTest extends WithCoordinator {
  private static final String SECOND_PAGE = "GET /v1/jobs.*offset=100&.*";

  private List<String> archive(int jobs) {
    IntStream.range(0, jobs).forEach(number -> imported("web" + number));
    return coordinator.archiveJobs();
  }

  private List<String> listed() {
    return json("job list -s archived").findValuesAsText("jobId");
  }

  @Test
  void jobsThatAreArchivedMeanwhileDoNotHideOlderOnes() {
    List<String> older = archive(101);
    proxy.before(SECOND_PAGE, number -> archive(201));

    assertThat(listed()).isEqualTo(older);
  }

  @Test
  void aPageOfUnreadableRecordsDoesNotEndTheList() {
    List<String> jobs = new ArrayList<>(archive(201));
    proxy.alter(SECOND_PAGE, page -> page.putArray("jobs"));
    jobs.subList(100, 200).clear();

    assertThat(listed()).isEqualTo(jobs);
  }

  /** Twelve tries take longer than a command waits before its work has begun. */
  @Test
  void aPageThatIsRefusedForAWhileDoesNotEndTheList() {
    List<String> jobs = archive(101);
    proxy.refuse(SECOND_PAGE, 503, 12);

    assertThat(listed()).isEqualTo(jobs);
  }
}
