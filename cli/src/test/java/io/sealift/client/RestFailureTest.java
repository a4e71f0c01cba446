package io.sealift.client;

import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.Refusal;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestFailureTest {
  @ParameterizedTest
  @CsvSource({
    "401, UNAUTHENTICATED, authorization, true",
    "404, NOT_FOUND, imageId, true",
    "401, UNAUTHENTICATED, x-acs-signature-nonce, false",
    "401, UNAUTHENTICATED, x-acs-date, false",
    "401, SUSPENDED, authorization, false",
    "429, TOO_MANY_REQUESTS, '', false",
    "404, Http404, '', false",
    "503, UNAVAILABLE, region, false"
  })
  void onlyARefusalOfTheCallerFailsTheReadsOfAVm(
      int status, String code, String field, boolean isDecision) {
    RestFailure failure =
        code.startsWith("Http")
            ? new RestFailure(status, "from a proxy")
            : new RestFailure(
                status,
                new ErrorJson(
                    Refusal.Code.valueOf(code),
                    empty(),
                    empty(),
                    Optional.of(field),
                    empty(),
                    empty(),
                    "",
                    ""));

    assertThat(failure.isFinalRefusal()).isEqualTo(isDecision);
  }
}
