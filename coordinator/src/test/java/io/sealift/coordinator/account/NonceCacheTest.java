package io.sealift.coordinator.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.account.NonceCache.UseResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NonceCacheTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:30Z");
  private static final Duration WINDOW = Duration.ofMinutes(15);

  @Test
  void aNonceIsFreshOnceForEachKeyUntilItsRequestIsTooOld() {
    NonceCache cache = new NonceCache(30, key -> key);
    assertThat(cache.use("a", "n", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.FRESH);
    assertThat(cache.use("a", "n", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.USED);
    assertThat(cache.use("b", "n", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.FRESH);
    Instant last = NOW.plus(WINDOW);
    assertThat(cache.use("a", "n", last, last)).isEqualTo(UseResult.USED);
    Instant after = last.plus(Duration.ofMinutes(1));
    assertThat(cache.use("a", "n", after.plus(WINDOW), after)).isEqualTo(UseResult.FRESH);
  }

  @Test
  void aNonceIsUsedWhateverDateComesWithIt() {
    NonceCache cache = new NonceCache(30, key -> key);
    assertThat(cache.use("a", "n", NOW, NOW)).isEqualTo(UseResult.FRESH);
    assertThat(cache.use("a", "n", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.USED);
  }

  private static int useAll(NonceCache cache, String key, Instant now) {
    int used = 0;
    while (cache.use(key, "n" + now + used, now.plus(WINDOW), now) == UseResult.FRESH) {
      used++;
    }
    return used;
  }

  @Test
  void theKeysOfAnAccountCannotTakeTheRoomOfAnother() {
    NonceCache cache = new NonceCache(600, key -> key);
    assertThat(useAll(cache, "a", NOW)).isEqualTo(200);
    for (String another : List.of("b", "c", "d")) {
      assertThat(useAll(cache, another, NOW)).isPositive();
    }

    assertThat(useAll(cache, "e", NOW)).isGreaterThan(30);
    assertThat(useAll(cache, "a", NOW)).isZero();
    assertThat(useAll(cache, "a", NOW.plus(Duration.ofMinutes(16)))).isEqualTo(200);
  }

  @Test
  void anyNumberOfKeysLeavesRoomForAnotherAccount() {
    NonceCache cache = new NonceCache(600, key -> key.substring(0, 1));
    for (Instant now : List.of(NOW, NOW.plus(Duration.ofMinutes(16)))) {
      assertThat(IntStream.range(0, 1000).map(key -> useAll(cache, "a" + key, now)).sum())
          .isEqualTo(400);
      assertThat(useAll(cache, "b", now)).isGreaterThan(60);
    }
  }

  @Test
  void aClockThatWasAheadBringsNoNonceASecondTime() {
    NonceCache cache = new NonceCache(30, key -> key);
    Instant expires = NOW.plus(WINDOW);
    assertThat(cache.use("a", "n", expires, NOW)).isEqualTo(UseResult.FRESH);
    assertThat(cache.applyClaim(claim("m", "c"), NOW)).isTrue();

    Instant ahead = NOW.plus(Duration.ofMinutes(20));
    assertThat(cache.use("b", "n", ahead.plus(WINDOW), ahead)).isEqualTo(UseResult.FRESH);

    assertThat(cache.use("a", "n", expires, NOW)).isEqualTo(UseResult.FORGOTTEN);
    assertThat(cache.use("a", "m", expires, NOW)).isEqualTo(UseResult.FORGOTTEN);
    Instant later = NOW.plus(Duration.ofMinutes(6));
    assertThat(cache.use("a", "o", later.plus(WINDOW), later)).isEqualTo(UseResult.FRESH);
  }

  @Test
  void aClockThatGoesBackBringsNoNonceASecondTime() {
    NonceCache cache = new NonceCache(30, key -> key);
    assertThat(cache.use("a", "n", NOW.plusSeconds(60), NOW)).isEqualTo(UseResult.FRESH);
    Instant after = NOW.plus(Duration.ofMinutes(3));
    assertThat(cache.use("a", "o", after.plus(WINDOW), after)).isEqualTo(UseResult.FRESH);

    Instant back = NOW.minus(Duration.ofMinutes(10));
    assertThat(cache.use("a", "n", NOW.plusSeconds(60), back)).isEqualTo(UseResult.FORGOTTEN);
    assertThat(cache.use("a", "o", after.plus(WINDOW), back)).isEqualTo(UseResult.USED);
    assertThat(cache.use("a", "p", back.plus(WINDOW), back)).isEqualTo(UseResult.FRESH);
  }

  @Test
  void aClockThatWasADayAheadRefusesNewRequestsForAMinuteOnly() {
    NonceCache cache = new NonceCache(30, key -> key);
    assertThat(cache.use("a", "n", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.FRESH);
    Instant ahead = NOW.plus(Duration.ofDays(1));
    assertThat(cache.applyClaim(claim("m", "c"), ahead)).isTrue();

    assertThat(cache.use("a", "n", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.FORGOTTEN);
    assertThat(cache.use("a", "m", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.FORGOTTEN);
    Instant later = NOW.plus(Duration.ofMinutes(1));
    assertThat(cache.use("a", "o", later.plus(WINDOW), later)).isEqualTo(UseResult.FRESH);
  }

  private static NonceClaim claim(String nonce, String claimId) {
    return new NonceClaim("a", nonce, NOW.plus(WINDOW), claimId);
  }

  @Test
  void theFirstClaimOfANonceHoldsWhoeverTookTheRequestFirst() {
    NonceCache here = new NonceCache(30, key -> key);
    NonceCache there = new NonceCache(30, key -> key);
    assertThat(here.use("a", "n", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.FRESH);
    assertThat(there.use("a", "n", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.FRESH);

    for (NonceCache cache : List.of(here, there)) {
      assertThat(cache.applyClaim(claim("n", "of-there"), NOW)).isTrue();
      assertThat(cache.applyClaim(claim("n", "of-here"), NOW)).isFalse();
      assertThat(cache.applyClaim(claim("n", "of-there"), NOW)).isTrue();
    }
  }

  @Test
  void aNonceThatWasHeardOfIsUsedUntilItsRequestIsTooOld() {
    NonceCache cache = new NonceCache(30, key -> key);
    assertThat(cache.applyClaim(claim("n", "c"), NOW)).isTrue();
    assertThat(cache.use("a", "n", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.USED);

    Instant late = NOW.plus(WINDOW).plus(Duration.ofMinutes(1));
    assertThat(cache.use("a", "n", late.plus(WINDOW), late)).isEqualTo(UseResult.FRESH);
    assertThat(cache.applyClaim(claim("old", "c"), late)).isTrue();
    assertThat(cache.use("a", "old", late.plus(WINDOW), late)).isEqualTo(UseResult.FRESH);
  }

  @Test
  void whatOthersTookIsNeverForgottenForWantOfRoom() {
    NonceCache cache = new NonceCache(1, key -> key);
    assertThat(cache.applyClaim(claim("1", "c"), NOW)).isTrue();
    assertThat(cache.applyClaim(claim("2", "d"), NOW)).isTrue();
    assertThat(cache.use("a", "2", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.USED);
    assertThat(cache.use("a", "3", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.FULL);
  }

  @Test
  void noncesThatExpiredWhileTheClockWasAheadRefuseNothingAfterItsCorrection() {
    NonceCache cache = new NonceCache(30, key -> key);
    for (Instant ahead : List.of(NOW.plus(Duration.ofDays(180)), NOW.plus(Duration.ofDays(181)))) {
      assertThat(cache.use("a", "n" + ahead, ahead.plus(WINDOW), ahead)).isEqualTo(UseResult.FRESH);
    }

    assertThat(cache.use("a", "o", NOW.plus(WINDOW), NOW)).isEqualTo(UseResult.FRESH);
  }
}
