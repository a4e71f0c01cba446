package io.sealift.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestFailureTest {
  @ParameterizedTest
  @CsvSource({
    "401, UNAUTHENTICATED, authorization: disabled, true",
    "404, NOT_FOUND, imageId: unknown, true",
    "401, UNAUTHENTICATED, x-acs-signature-nonce: used before, false",
    "401, UNAUTHENTICATED, x-acs-date: too old, false",
    "401, SUSPENDED, authorization: restored, false",
    "429, TOO_MANY_REQUESTS, later, false",
    "404, Http404, a proxy, false",
    "503, UNAVAILABLE, region: no agent, false"
  })
  void onlyARefusalOfTheCallerFailsTheReadsOfAVm(
      int status, String code, String message, boolean isDecision) {
    assertThat(new RestFailure(status, code, message).isDecision()).isEqualTo(isDecision);
  }
}
