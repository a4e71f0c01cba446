package io.sealift.model.release;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProgramReleaseTest {
  @ParameterizedTest
  @CsvSource({
    "0.10.0,0.9.0,true",
    "1.0.0,0.99.9,true",
    "0.1.0,0.1.1,false",
    "0.2.0,0.2.0-rc1,false",
    "0.2.0-rc.1,0.1.0,true"
  })
  void numbersAreComparedWithoutTheirSuffixes(String one, String other, boolean isNewer) {
    assertThat(new ReleaseNumber(one).isNewerThan(new ReleaseNumber(other))).isEqualTo(isNewer);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1.2", "1.2.3.4", "1.2.3\n", "99999999999.0.0", "1.2.3-run this"})
  void otherTextsAreNoNumbers(String text) {
    assertThat(ReleaseNumber.parse(text)).isEmpty();
  }
}
