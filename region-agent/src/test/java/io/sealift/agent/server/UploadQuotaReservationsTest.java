package io.sealift.agent.server;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.AccountId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UploadQuotaReservationsTest {
  @Test
  void unfinishedSegmentsMustFitIntoTheRestOfTheQuota() throws Exception {
    AccountId greedy = new AccountId("greedy");
    Optional<Long> room = Optional.of(100L);
    UploadQuotaReservations bytes = new UploadQuotaReservations();
    bytes.reserve(greedy, 64, room);
    bytes.reserve(greedy, 36, room);
    bytes.reserve(new AccountId("other"), 200, room);

    assertThatThrownBy(() -> bytes.reserve(greedy, 1, room)).hasMessageContaining("quota");
    bytes.release(greedy, 36);
    assertThatCode(() -> bytes.reserve(greedy, 1, room)).doesNotThrowAnyException();
  }
}
