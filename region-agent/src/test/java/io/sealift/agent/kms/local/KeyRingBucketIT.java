package io.sealift.agent.kms.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.kms.CachingKeyWrapper;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsContract;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.ManualTime;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLocation;
import io.sealift.agent.store.s3.BucketStoreLocation;
import io.sealift.agent.testing.LoneKms;
import io.sealift.agent.testing.S3Server;
import io.sealift.agent.testing.VaultServer;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RandomIdSource;
import io.sealift.protocol.message.DirectiveMessage.KeyKnown;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A key ring in a real bucket, under a real Vault. Agents share nothing else. */
class KeyRingBucketIT extends KmsContract {
  @AutoClose private static VaultServer vault;
  @AutoClose private static S3Server s3;

  @TempDir Path home;
  private final ManualTime clock = new ManualTime(NOW);
  private static final MeterRegistry REQUESTS = new SimpleMeterRegistry();
  @AutoClose private static StoreLocation bucket;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    vault = VaultServer.start(directory.resolve("vault"));
    s3 = S3Server.seaweed(directory.resolve("s3"));
    bucket = new BucketStoreLocation(s3.bucket("a"), directory, REQUESTS);
  }

  @BeforeEach
  void emptyBucket() throws StoreException {
    try (S3Client client = s3.client()) {
      for (S3Object file :
          client.listObjectsV2(list -> list.bucket(S3Server.BUCKET).prefix("a/")).contents()) {
        client.deleteObject(object -> object.bucket(S3Server.BUCKET).key(file.key()));
      }
    }
  }

  private KeyRingLocator place(String agent) throws IOException, InterruptedException {
    return LoneKms.locator(
        vault.keys("a", home.resolve(agent)),
        bucket::sharedFiles,
        new SimpleMeterRegistry(),
        clock);
  }

  private Kms agent(KeyRingLocator locator) throws KmsException {
    return LoneKms.ring(locator, REGION, clock).keyService();
  }

  @Override
  protected Kms kms() {
    try {
      return agent(place("one"));
    } catch (IOException | InterruptedException | KmsException e) {
      throw new AssertionError(e);
    }
  }

  private long requests() {
    return REQUESTS.get(MetricNames.S3_REQUESTS).counters().stream()
        .mapToLong(counter -> (long) counter.count())
        .sum();
  }

  @Test
  void agentsThatStartAndChangeTheRingAtOnceLoseNoKey() throws Exception {
    List<FutureTask<Kms>> agents = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      KeyRingLocator locator = place(name);
      agents.add(
          new FutureTask<>(() -> {
            Kms kms = agent(locator);
            for (int key = 0; key < 5; key++) {
              create(kms, new KeyId("key-" + name + key), OWNER);
            }
            return kms;
          }));
    }
    agents.forEach(agent -> new Thread(agent).start());
    for (FutureTask<Kms> agent : agents) {
      agent.get();
    }

    assertThat(customerKeys(kms())).hasSize(15);
    assertThat(home.resolve("a")).doesNotExist();
  }

  @Test
  void readsCostNoRequestsAndADirectiveShowsTheChangeOfAnotherAgent() throws Exception {
    Kms other = kms();
    create(other, KEY, OWNER);
    KeyDirectiveTracker keyDirectives = new KeyDirectiveTracker(REGION);
    RegionKeyRing ring =
        new RegionKeyRing(place("two"), keyDirectives, clock, clock, new SecureRandom());
    LoneKms.create(ring, REGION, keyDirectives, new RandomIdSource());
    Kms kms = ring.keyService();
    KeyWrapper keyWrapper = new CachingKeyWrapper(kms, kms, new ManualRuntime(clock, clock));
    WrappedKey wrapped = wrapOnce(other, CUSTOMER, OWNER);
    keyWrapper.unwrap(wrapped, CONTEXT).close();
    long before = requests();
    for (int read = 0; read < 100; read++) {
      keyWrapper.unwrap(wrapped, CONTEXT).close();
      ring.check();
    }
    assertThat(requests()).isEqualTo(before);

    change(other, KeyAction.ROTATE, OWNER);
    keyDirectives.apply(
        new KeyKnown(change(other, KeyAction.DISABLE, OWNER), List.of(), Optional.empty()));

    assertThat(ring.check().missing()).isEmpty();
    assertRefused(FailureCode.KEY_DISABLED, () -> keyWrapper.unwrap(wrapped, CONTEXT));
  }

  @Test
  void aLocalRingMovesInAndAStaleOneNeverWins() throws Exception {
    KeyRingLocator local = KeyRingLocator.in(home.resolve("one"));
    WrappedKey older = wrapOnce(agent(local), KeyReference.DEFAULT, OWNER);
    KeyRingBackupCopy stale = KeyRingBackupCopy.read(place("one"));
    create(kms(), KEY, OWNER);

    assertThat(home.resolve("one").toFile().list()).containsExactly("lock");
    agent(place("two")).unwrap(older, CONTEXT).close();

    stale.restoreTo(local, NOW);
    assertThatThrownBy(() ->
            agent(KeyRingLocator.of(KeyRingSettings.in(home.resolve("one")), bucket::sharedFiles)))
        .hasMessageContaining("keys.vault settings");
    assertThat(customerKeys(kms())).hasSize(1);

    agent(local);
    assertThatThrownBy(() -> agent(place("one"))).hasMessageContaining("hold different key rings");
    assertThat(home.resolve("one/keys.sealed")).exists();
  }

  @Test
  void theBucketsFileOpensInADirectory() throws Exception {
    WrappedKey wrapped = wrapOnce(kms(), KeyReference.DEFAULT, OWNER);
    Files.write(
        home.resolve("keys.sealed"),
        bucket.sharedFiles().orElseThrow().read("keys/keys.sealed").orElseThrow().bytes());

    agent(KeyRingLocator.of(vault.keys("a", home), Optional::empty))
        .unwrap(wrapped, CONTEXT)
        .close();
  }

  @Test
  void aBackupNeedsVaultAndReplacesOnlyADamagedRing() throws Exception {
    WrappedKey wrapped = wrapOnce(kms(), KeyReference.DEFAULT, OWNER);
    Map<String, byte[]> saved = KeyRingBackupCopy.read(place("one")).files();
    assertThat(saved).containsOnlyKeys("keys.sealed");
    assertThatThrownBy(() -> KeyRingBackupCopy.of(saved, KeyRingLocator.in(home)))
        .hasMessageContaining("Vault protects it");
    KeyRingBackupCopy backup = KeyRingBackupCopy.of(saved, place("two"));

    vault.seal();
    try {
      assertThatThrownBy(() -> backup.restoreTo(place("two"), NOW))
          .hasMessageEndingWith("is sealed");
    } finally {
      vault.unseal();
    }
    assertThat(backup.restoreTo(place("two"), NOW).changes()).isEmpty();

    KeyRingStorage storage = place("two").storage();
    storage.write(KeyRingStorage.RING_FILE, storage.read(KeyRingStorage.RING_FILE), new byte[9]);
    assertThat(backup.restoreTo(place("two"), NOW).changes()).hasSize(2).endsWith("restored");
    kms().unwrap(wrapped, CONTEXT).close();
  }

  @Test
  void aRingUnderAPasswordIsRefusedInTheBucket() throws Exception {
    agent(KeyRingLocator.in(home.resolve("one")));
    Path local = home.resolve("one/keys.sealed");
    place("one")
        .storage()
        .write(KeyRingStorage.RING_FILE, Optional.empty(), Files.readAllBytes(local));
    Files.delete(local);

    assertThatThrownBy(() -> agent(place("one")))
        .hasMessageContaining("cannot open key ring s3://images/");
  }
}
