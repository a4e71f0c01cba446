package io.sealift.operations.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sealift.protocol.audit.AuditEntry;
import io.sealift.protocol.audit.AuditEntry.Outcome;
import io.sealift.protocol.audit.AuditEntry.What;
import io.sealift.protocol.audit.AuditEntry.Who;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AuditRateLimiterTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

  private final AuditRateLimiter rateLimiter = new AuditRateLimiter();

  private static AuditEntry unsigned(int address, String code) {
    return entry(Optional.empty(), "10.0.0." + address, Outcome.DENIED, code);
  }

  private static AuditEntry of(String account, Outcome outcome) {
    return entry(Optional.of(account), "10.0.0.1", outcome, "");
  }

  private static AuditEntry entry(
      Optional<String> account, String address, Outcome outcome, String code) {
    return new AuditEntry(
        new Who(account, Optional.empty(), Optional.empty(), Optional.of(address)),
        What.of("POST /v1/tokens"),
        List.of(),
        outcome,
        Optional.of(code),
        Optional.empty());
  }

  private int taken(int times, AuditEntry entry, Instant now) {
    int taken = 0;
    for (int i = 0; i < times; i++) {
      taken += rateLimiter.tryAcquire(entry, now) ? 1 : 0;
    }
    return taken;
  }

  @Test
  void anAccountHasItsRecordsOfEachMinute() {
    AuditEntry refused = of("mallory", Outcome.FAILED);

    assertThat(taken(500, refused, NOW)).isEqualTo(AuditRateLimiter.MAX_REFUSED);
    assertThat(taken(500, refused, NOW.plusSeconds(59))).isZero();
    assertThat(taken(500, refused, NOW.plusSeconds(60))).isEqualTo(AuditRateLimiter.MAX_REFUSED);
    assertThat(taken(5_000, of("mallory", Outcome.ACCEPTED), NOW.plusSeconds(60)))
        .isEqualTo(AuditRateLimiter.MAX_ACCEPTED);
  }

  @Test
  void noAccountSpendsTheRecordsOfAnother() {
    taken(500, of("mallory", Outcome.FAILED), NOW);
    taken(5_000, unsigned(1, ""), NOW);

    assertThat(rateLimiter.tryAcquire(of("alice", Outcome.FAILED), NOW)).isTrue();
    assertThat(rateLimiter.tryAcquire(of("mallory", Outcome.ACCEPTED), NOW)).isTrue();
  }

  @Test
  void theRestHasOneSummaryForEachAccountAndOutcome() {
    taken(AuditRateLimiter.MAX_REFUSED + 7, of("mallory", Outcome.FAILED), NOW);
    taken(AuditRateLimiter.MAX_ACCEPTED + 3, of("mallory", Outcome.ACCEPTED), NOW);

    List<AuditEntry> summaries = rateLimiter.drainSummaries();

    assertThat(summaries)
        .extracting(
            each -> each.who().account().orElseThrow(),
            each -> each.what().action(),
            AuditEntry::outcome,
            each -> each.count().orElseThrow())
        .containsExactly(
            tuple("mallory", AuditRateLimiter.REFUSED_REQUESTS, Outcome.FAILED, 7L),
            tuple("mallory", "POST /v1/tokens", Outcome.ACCEPTED, 3L));
    assertThat(rateLimiter.drainSummaries()).isEmpty();
  }

  @Test
  void manyAddressesShareOneLimitAndAtMostAThousandAndOneSummaries() {
    int taken = 0;
    for (int address = 0; address < 10_000; address++) {
      taken += rateLimiter.tryAcquire(unsigned(address, "UNAUTHENTICATED"), NOW) ? 1 : 0;
    }

    List<AuditEntry> summaries = rateLimiter.drainSummaries();

    assertThat(taken).isEqualTo(AuditRateLimiter.MAX_UNSIGNED);
    assertThat(summaries).hasSize(1_001);
    assertThat(summaries.get(0).who().address()).contains("10.0.0.1000");
    assertThat(summaries.get(1_000).who().address()).contains("others");
    assertThat(summaries.stream().mapToLong(each -> each.count().orElseThrow()).sum())
        .isEqualTo(9_000);
  }

  @Test
  void whatTheLimitOfRefusalsAnswersIsOnlyCounted() {
    assertThat(rateLimiter.tryAcquire(unsigned(1, "TOO_MANY_REQUESTS"), NOW)).isFalse();
    assertThat(rateLimiter.tryAcquire(unsigned(1, "Throttling"), NOW)).isFalse();
    assertThat(rateLimiter.drainSummaries())
        .singleElement()
        .extracting(AuditEntry::count)
        .isEqualTo(Optional.of(2L));
  }

  @Test
  void theSummaryOfOthersDoesNotCallAcceptedActionsRefused() {
    for (int address = 0; address < 1_000; address++) {
      taken(1, unsigned(address, "Throttling"), NOW);
    }
    taken(AuditRateLimiter.MAX_ACCEPTED + 1, of("mallory", Outcome.ACCEPTED), NOW);

    assertThat(rateLimiter.drainSummaries().get(1_000).what().action())
        .isEqualTo("requests accepted");
  }

  private static AuditEntry ofKey(String key) {
    return new AuditEntry(
        new Who(Optional.of("shops"), Optional.empty(), Optional.of(key), Optional.empty()),
        What.of("POST /v1/tokens"),
        List.of(),
        Outcome.ACCEPTED,
        Optional.empty(),
        Optional.empty());
  }

  @Test
  void aKeyThatFloodsIsNamedAndHidesNoOtherKey() {
    taken(5_000, ofKey("ak-host"), NOW);

    assertThat(taken(50, ofKey("ak-ci"), NOW)).isEqualTo(AuditRateLimiter.RESERVED_FOR_KEY);
    assertThat(rateLimiter.drainSummaries().get(0).who().accessKeyId()).contains("ak-host");
  }
}
