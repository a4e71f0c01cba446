package io.sealift.agent.store.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class UploadFailureTrackerTest {
  private Instant now = Instant.EPOCH;
  private final UploadFailureTracker uploads = new UploadFailureTracker(() -> now);

  private void fail(int times) {
    for (int i = 0; i < times; i++) {
      uploads.recordFailure(1_000, "reset");
    }
  }

  @Test
  void onlyAnUploadOfTheSameSizeEndsTheProblem() {
    fail(3);
    uploads.recordSuccess(999);
    assertThat(uploads.problem()).contains("uploads of 1000 bytes or more fail: reset");

    uploads.recordSuccess(1_000);
    assertThat(uploads.problem()).isEmpty();
  }

  @Test
  void oldFailuresDoNotCount() {
    fail(3);
    now = now.plus(UploadFailureTracker.FAILURE_EXPIRY);
    assertThat(uploads.problem()).isEmpty();

    fail(2);
    assertThat(uploads.problem()).isEmpty();
  }
}
