package io.sealift.coordinator.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.protocol.api.BackupApi;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class BackupRoutesTest extends ProblemsFixture {
  private final RecoveryKey key = RecoveryKey.generate();
  private final RecoveryKey other = RecoveryKey.generate();

  private int post(String path, Object body) throws Exception {
    return api.send(
            ApiFixture.ADMIN_KEY, "POST", path, StrictJson.bytes(body), UnaryOperator.identity())
        .status();
  }

  private int set(RecoveryKeys keys, RecoveryKey signer) throws Exception {
    return post("/v1/recovery-key", new BackupApi.NewRecoveryKey(keys, signer.headOfficeSigner()));
  }

  @Test
  void allRoutesAreOnlyForAdministrators() throws Exception {
    for (String path : List.of("backups", "backup-files", "backup-files/a")) {
      assertThat(api.get("/v1/" + path).status()).as(path).isEqualTo(403);
    }
    for (String path : List.of("backups", "recovery-key", "recovery-key/check")) {
      assertThat(api.post("/v1/" + path, "{}").status()).as(path).isEqualTo(403);
    }
  }

  @Test
  void anAccessKeyAloneDoesNotReplaceTheRecoveryKey() throws Exception {
    assertThat(set(RecoveryKeys.of(key), other)).isEqualTo(400);
    assertThat(set(RecoveryKeys.of(key), key)).isLessThan(300);
    assertThat(set(RecoveryKeys.of(other), other)).isEqualTo(409);
    assertThat(set(RecoveryKeys.of(key).replacing(key, other), other)).isLessThan(300);
    assertThat(set(RecoveryKeys.of(key), key)).isEqualTo(409);
  }

  @Test
  void onlyTheKeysOwnProofEndsTheWarning() throws Exception {
    set(RecoveryKeys.of(key), key);

    assertThat(post("/v1/recovery-key/check", new BackupApi.RecoveryKeyProof(other.proof())))
        .isEqualTo(400);
    assertThat(listed(ApiFixture.ADMIN_KEY)).containsExactly("RECOVERY_KEY_UNCHECKED cluster");
    post("/v1/recovery-key/check", new BackupApi.RecoveryKeyProof(key.proof()));
    assertThat(listed(ApiFixture.ADMIN_KEY)).isEmpty();
  }

  @Test
  void theGaugesShowABackupThatHasNotLeftItsMachine() throws Exception {
    set(RecoveryKeys.of(key), key);
    api.backups.runRound(
        new ClusterBackupService.SiteChannel(() -> true, region -> false, (to, message) -> {}));
    pass(60);

    assertThat(api.metrics())
        .containsPattern("sealift_backup_safe.*head office.* 0")
        .containsPattern("sealift_backup_age_seconds.*head office.* 60");
  }
}
