package io.sealift.agent.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureCode;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.services.s3.model.S3Exception;

class LostObjectDetectorTest {
  private Instant now = Instant.EPOCH;
  private boolean isServerDown;
  private final LostObjectDetector objects =
      new LostObjectDetector(
          () -> {
            if (isServerDown) {
              throw answer(500);
            }
          },
          () -> now);

  private static StoreException answer(int status) {
    return BucketErrors.of(
        "read",
        new BucketUrl("images", ""),
        S3Exception.builder()
            .statusCode(status)
            .awsErrorDetails(AwsErrorDetails.builder().build())
            .build());
  }

  private FailureCode fail(int status, long position) {
    return catchThrowableOfType(
            StoreException.class,
            () ->
                objects.read(
                    "segment 1",
                    position,
                    () -> {
                      throw answer(status);
                    }))
        .code();
  }

  @ParameterizedTest
  @CsvSource({
    "500, false, false, SOURCE_CORRUPT",
    "500, true, false, STORE_UNAVAILABLE",
    "500, false, true, STORE_UNAVAILABLE",
    "503, false, false, STORE_UNAVAILABLE",
    "403, false, false, STORE_UNAVAILABLE"
  })
  void onlyALastingErrorOfOneObjectIsDamage(
      int status, boolean isDown, boolean worksBetween, FailureCode later) throws Exception {
    isServerDown = isDown;
    assertThat(fail(status, 0)).isEqualTo(FailureCode.STORE_UNAVAILABLE);
    if (worksBetween) {
      objects.read("segment 1", 0, () -> true);
    }
    now = now.plus(LostObjectDetector.TIMEOUT).plusSeconds(1);

    assertThat(fail(status, 0)).isEqualTo(later);
    assertThat(fail(status, 1)).isEqualTo(later);
  }
}
