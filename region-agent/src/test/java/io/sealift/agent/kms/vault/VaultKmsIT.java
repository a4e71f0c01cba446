package io.sealift.agent.kms.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.kms.CachingKeyWrapper;
import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.KeyVersionContract;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.ManualTime;
import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.agent.testing.LoneKms;
import io.sealift.agent.testing.VaultServer;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contracts of a key service with a real Vault as its outer key, and Vault's faults. */
class VaultKmsIT extends KeyVersionContract {
  @AutoClose private static VaultServer vault;

  @TempDir Path home;
  private final ManualTime clock = new ManualTime(NOW);
  private final MeterRegistry meters = new SimpleMeterRegistry();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    vault = VaultServer.start(directory);
  }

  private RegionKeyRing ring(String key) throws IOException, InterruptedException, KmsException {
    return LoneKms.ring(
        LoneKms.locator(vault.keys(key, home), Optional::empty, meters, clock), REGION, clock);
  }

  private Kms withoutVault() throws KmsException {
    return LoneKms.ring(KeyRingLocator.in(home), REGION, clock).keyService();
  }

  @Override
  protected Kms kms() {
    try {
      return ring("contract").keyService();
    } catch (IOException | InterruptedException | KmsException e) {
      throw new AssertionError(e);
    }
  }

  private long calls() {
    return meters.get(MetricNames.VAULT_CALLS).timers().stream()
        .mapToLong(timer -> timer.count())
        .sum();
  }

  @Test
  void aDiskCostsOneCallEachMinuteAndSoDoesAnAgentAtRest() throws Exception {
    RegionKeyRing ring = ring("contract");
    Kms kms = ring.keyService();
    KeyWrapper keyWrapper = new CachingKeyWrapper(kms, kms, new ManualRuntime(clock, clock));
    long atStart = calls();
    WrappedKey wrapped = wrapOnce(kms, KeyReference.DEFAULT, OWNER);
    for (int second = 0; second < 600; second++, clock.advance(Duration.ofSeconds(1))) {
      keyWrapper.unwrap(wrapped, CONTEXT).close();
      keyWrapper.uncached().unwrap(wrapped, CONTEXT).close();
      assertThat(ring.masterKeyProblem()).isEmpty();
    }
    assertThat(calls() - atStart).isEqualTo(10);

    for (int second = 0; second < 600; second++, clock.advance(Duration.ofSeconds(1))) {
      assertThat(ring.masterKeyProblem()).isEmpty();
    }
    assertThat(calls() - atStart).isEqualTo(20);
  }

  @Test
  void aRevokedTokenStopsACachedKeyUntilTheFileHasANewOne() throws Exception {
    Kms kms = ring("revoked").keyService();
    KeyWrapper keyWrapper = new CachingKeyWrapper(kms, kms, new ManualRuntime(clock, clock));
    WrappedKey wrapped = wrapOnce(kms, KeyReference.DEFAULT, OWNER);
    keyWrapper.unwrap(wrapped, CONTEXT).close();

    vault.revoke("revoked");
    clock.advance(Duration.ofMinutes(1));
    long before = calls();
    for (int read = 0; read < 10; read++) {
      assertRefused(FailureCode.KEY_SERVICE_UNAVAILABLE, () -> keyWrapper.unwrap(wrapped, CONTEXT));
    }
    assertThat(calls() - before).isEqualTo(1);

    vault.newToken("revoked");
    keyWrapper.unwrap(wrapped, CONTEXT).close();
  }

  @Test
  void olderKeysStillOpenButAnOlderRingOpensNoNewOnes() throws Exception {
    WrappedKey older = wrapOnce(withoutVault(), KeyReference.DEFAULT, OWNER);
    KeyRingBackupCopy stolen = KeyRingBackupCopy.read(KeyRingLocator.in(home));

    Kms kms = kms();
    WrappedKey newer = wrapOnce(kms, KeyReference.DEFAULT, OWNER);

    kms.unwrap(older, CONTEXT).close();
    assertThat(older.needsVault()).isFalse();
    assertThat(newer.needsVault()).isTrue();
    assertThat(home.resolve("password")).doesNotExist();
    assertThatThrownBy(this::withoutVault).hasMessageContaining("keys.vault settings");
    KeyRingLocator ofThief = KeyRingLocator.in(home.resolve("thief"));
    stolen.restoreTo(ofThief, NOW);
    Kms thief = LoneKms.ring(ofThief, REGION, clock).keyService();
    assertRefused(FailureCode.KEY_NOT_FOUND, () -> thief.unwrap(newer, CONTEXT));
  }

  @Test
  void aMisspeltNameCreatesNoKeyAlsoWithAWidePolicy() throws Exception {
    Path token = Files.writeString(home.resolve("token"), VaultServer.ROOT_TOKEN);
    ExternalMasterKey key =
        new VaultKey(
            new VaultSettings(
                vault.key("contract").url(),
                "transit/suoth",
                token,
                Optional.empty(),
                Optional.empty()),
            meters,
            clock);

    for (int call = 0; call < 2; call++) {
      assertThatThrownBy(() -> key.seal(new byte[1], new byte[1]))
          .hasMessageContaining("has no key transit/suoth");
    }
  }

  @Test
  void aRotationIsHarmlessAndALockedVersionIsShown() throws Exception {
    RegionKeyRing ring = ring("rotated");
    WrappedKey wrapped = wrapOnce(ring.keyService(), KeyReference.DEFAULT, OWNER);
    vault.post("transit/keys/rotated/rotate", Map.of());
    ring.keyService().unwrap(wrapped, CONTEXT).close();

    vault.post("transit/keys/rotated/config", Map.of("min_decryption_version", 2));
    clock.advance(Duration.ofMinutes(1));

    assertRefused(FailureCode.KEY_NOT_FOUND, () -> ring.keyService().unwrap(wrapped, CONTEXT));
    assertThat(ring.masterKeyProblem().orElseThrow()).contains("too old");
  }

  @Test
  void nothingIsEncryptedWhileTheKeyDoesNotOpenTheRing() throws Exception {
    RegionKeyRing ring = ring("replaced");
    assertThat(ring.masterKeyProblem()).isEmpty();
    vault.post("transit/keys/replaced/rotate", Map.of());
    vault.post("transit/keys/replaced/config", Map.of("min_decryption_version", 2));

    assertRefused(
        FailureCode.KEY_SERVICE_UNAVAILABLE,
        () -> wrapOnce(ring.keyService(), KeyReference.DEFAULT, OWNER));
    assertThat(ring.masterKeyProblem().orElseThrow()).contains("do not create it again");
  }

  @Test
  void anOlderBackupCountsAsNoneAndReplacesNoRingUnderAnotherKey() throws Exception {
    withoutVault();
    KeyRingBackupCopy older = KeyRingBackupCopy.read(KeyRingLocator.in(home));

    assertThat(ring("contract").copy().orElseThrow().fileHash()).isNotEqualTo(older.fileHash());
    KeyRingLocator wrong = KeyRingLocator.of(vault.keys("wrong", home), Optional::empty);
    assertThatThrownBy(() -> older.restoreTo(wrong, NOW))
        .hasMessageContaining("check keys.vault.key");
  }

  @Test
  void aStandbyLeadsToTheActiveServerButNeverToClearText() throws Exception {
    VaultSettings active = vault.key("contract");
    AtomicReference<String> target = new AtomicReference<>(active.url().toString());
    HttpServer standby =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    standby.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Location", target.get() + exchange.getRequestURI());
          exchange.sendResponseHeaders(307, -1);
          exchange.close();
        });
    standby.start();
    try {
      URI url = URI.create("http://127.0.0.1:" + standby.getAddress().getPort());
      VaultClient client =
          new VaultClient(
              new VaultSettings(
                  url, active.key(), active.tokenFile(), active.authorities(), Optional.empty()),
              meters,
              clock);
      JsonNode body = StrictJson.mapper().createObjectNode().put("plaintext", "AAAA");

      assertThat(client.call("encrypt", body, "ciphertext").value()).startsWith("vault:v");

      target.set("http://vault.example:8200");
      assertThatThrownBy(() -> client.call("encrypt", body, "ciphertext"))
          .hasMessageContaining("names no active server with TLS");
    } finally {
      standby.stop(0);
    }
  }
}
