package io.sealift.coordinator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.SiteTokenBucket;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.message.AgentMessage.HeldBackup;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of 30 sites get a backup of 500 kB, after which change. */
class BackupRotationTest {
  private static final int BYTES = 500_000;
  private static final ImageNameId WEB = new ImageNameId(new AccountId("acme"), "web");

  private final PublicRecoveryKey key = RecoveryKey.generate().publicHalf();
  private final ClusterState state = new ClusterState();
  private final List<RegionId> sites =
      IntStream.range(0, 30).mapToObj(i -> new RegionId("shop-" + i)).toList();
  private final Map<RegionId, HeldBackup> held = new HashMap<>();
  private final Set<RegionId> offline = new HashSet<>();
  private BackupRotation rotation = new BackupRotation();
  private Instant now = Instant.parse("2026-03-01T00:00:00Z");
  private SealedBackup.Label newest;

  @BeforeEach
  void allSitesHaveABackup() throws IOException {
    change(name().withRule(Optional.of(ReplicationRule.DEFAULTS)));
    assertThat(deliver()).hasSize(30);
  }

  private ImageNameRecord name() {
    return ImageNameRecord.of(state, WEB);
  }

  private Version version() {
    return Version.of(state, WEB.version(1));
  }

  private void change(Entity entity) throws IOException {
    now = now.plusSeconds(10);
    state.apply(entity.key(), entity);
    String hash =
        BackupTriggers.stateHash(
            BackupTriggers.triggerEntities(state), Map.of(), List.of(), key, new byte[0]);
    newest = new SealedBackup.Label(Optional.empty(), "begun-1", hash, now);
  }

  private void release() throws IOException {
    change(name().afterDecision(now, 0));
  }

  private Set<RegionId> recipients() {
    List<BackupRotation.RemoteSite> branches =
        sites.stream()
            .map(id ->
                new BackupRotation.RemoteSite(
                    id, Optional.ofNullable(held.get(id)), false, !offline.contains(id)))
            .toList();
    return rotation.recipients(newest, BYTES, branches, new BackupClockReadings(now, now, now));
  }

  private Set<RegionId> deliver() {
    Set<RegionId> chosen = recipients();
    chosen.forEach(id -> held.put(id, new HeldBackup(newest.state(), newest.at())));
    return chosen;
  }

  @Test
  void releasesGoToThreeSitesInRotation() throws IOException {
    List<RegionId> served = new ArrayList<>();
    for (int number = 1; number <= 10; number++) {
      change(Version.of(state, WEB.version(number)));
      release();
      served.addAll(deliver());
      assertThat(deliver()).isEmpty();
    }

    assertThat(served).containsExactlyInAnyOrderElementsOf(sites);
  }

  @Test
  void rightsRulesAndPinsReachAllSitesAtOnce() throws IOException {
    Account account =
        new Account(
            WEB.account(),
            AccountRole.OPERATOR,
            List.of(new Account.StoredAccessKey("ak-1", "sealed", true)),
            now);
    for (Entity entity :
        List.of(
            account,
            account.withKeyEnabled("ak-1", false),
            name().withRule(Optional.empty()),
            version().withPin(true))) {
      change(entity);
      release();

      assertThat(deliver()).as(entity.key()).hasSize(30);
    }
  }

  @Test
  void theProgressOfAReleaseCausesNoBackup() throws IOException {
    change(version().withStatus(Version.Status.WAITING));
    deliver();

    change(version().withStatus(Version.Status.CANDIDATE));

    assertThat(deliver()).isEmpty();
  }

  @Test
  void aRestartRepeatsNothingAndTheOtherSitesFollowAfterADay() throws IOException {
    release();
    deliver();

    rotation = new BackupRotation();
    assertThat(deliver()).isEmpty();

    now = now.plus(Duration.ofDays(1));
    assertThat(deliver()).hasSize(27);
  }

  @Test
  void otherSitesStandInForOfflineAndStalledOnes() throws IOException {
    release();
    offline.addAll(recipients());
    Set<RegionId> stalled = recipients();
    assertThat(stalled).hasSize(3).doesNotContainAnyElementsOf(offline).isEqualTo(recipients());

    now = now.plus(Duration.ofMinutes(2));

    assertThat(recipients()).hasSize(6).containsAll(stalled);
  }

  /** Each of ten daily releases causes three backups: at its import, release and deletion. */
  @ParameterizedTest
  @ValueSource(ints = {2, 47})
  void noMonthOfAYearCostsASiteThirtyMegabytes(int minutesBetweenBackups) throws IOException {
    SiteTokenBucket bucket = SiteTokenBucket.ofBackups();
    Map<String, Integer> monthlyBytes = new HashMap<>();
    Instant start = now;
    for (int day = 0; day < 365; day++) {
      now = start.plus(Duration.ofDays(day));
      for (int backup = 0; backup < 30; backup++) {
        now = now.plus(Duration.ofMinutes(minutesBetweenBackups));
        release();
        Set<RegionId> served = deliver();
        assertThat(served)
            .isNotEmpty()
            .allMatch(id -> bucket.tryAcquire(id.value(), BYTES, now.toEpochMilli()));
        for (RegionId id : served) {
          monthlyBytes.merge(id + "/" + day / 30, BYTES, Integer::sum);
        }
      }
      assertThat(held.values()).allMatch(one -> !one.at().plus(Duration.ofDays(1)).isBefore(now));
    }

    assertThat(Collections.max(monthlyBytes.values())).isLessThan(30_000_000);
  }
}
