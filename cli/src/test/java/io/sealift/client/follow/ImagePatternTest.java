package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ImagePatternTest {
  private static ImagePattern pattern(String text) {
    return ImagePattern.parse(text).orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"till", "**", "till-**", "ti*ll", "*-2027", "*/web", "a/b/*", "till:*", "-*"})
  void aPatternHasOneStarAtItsEnd(String text) {
    assertThat(ImagePattern.parse(text)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "*, web, true",
    "*, alice/web, false",
    "alice/*, alice/web, true",
    "alice/*, web, false",
    "alice/*, bob/web, false",
    "till-*, till-1, true",
    "till-*, till, false",
    "a.*, ab, false"
  })
  void aBarePatternNeverMatchesASharedImage(String text, String image, boolean matches) {
    assertThat(pattern(text).matches(image)).isEqualTo(matches);
  }

  @ParameterizedTest
  @CsvSource({
    "*, till-*, true",
    "till-2*, till-*, true",
    "till-*, web-*, false",
    "*, alice/*, false"
  })
  void patternsOverlapIfOneNameCanMatchBoth(String first, String second, boolean overlaps) {
    assertThat(pattern(first).overlaps(pattern(second))).isEqualTo(overlaps);
  }
}
