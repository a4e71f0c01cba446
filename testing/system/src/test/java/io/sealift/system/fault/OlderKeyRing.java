package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.system.process.SavedBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A region gets its key ring from before a rotation. It must make no second version with the same
 * number. {@code sealift restore} brings the newest ring back.
 */
record OlderKeyRing(Operator operator, String key, int version, String image, SavedBackup backup)
    implements Repair {

  static Repair inject(Operator operator, SplittableRandom random) throws IOException {
    String region = Fault.any(FaultyCluster.REGIONS, random);
    KeyRingSettings keys = operator.cluster().keyRing(region);
    Path ring = keys.directory().resolve("keys.sealed");
    String key = operator.insist("key", "create", "--region", region).path("keyId").asText();
    byte[] older = Files.readAllBytes(ring);
    operator.insist("key", "rotate", key);
    String image = operator.importImage("rotated", region, random.nextLong(), "--key", key);
    OlderKeyRing fault =
        new OlderKeyRing(operator, key, version(operator, key), image, operator.backUp());

    AtomicFile.writePrivate(ring, older);
    operator.cluster().runLog().fault("region %s has its older key ring".formatted(region));

    // At once, because the agents may not have compared the ring yet.
    assertThatThrownBy(() -> operator.cluster().terminal().here("key", "rotate", key))
        .hasMessageContaining("outdated");
    operator.awaitStatus(image, "KEY_MISSING");
    assertThat(versionIn(keys, key)).as("the version in the older ring").isOne();
    return fault;
  }

  private static int version(Operator operator, String key) {
    return operator.get("/v1/keys/" + key).path("version").asInt();
  }

  private static int versionIn(KeyRingSettings keys, String key) throws IOException {
    return KeyRingBackupCopy.read(KeyRingLocator.of(keys, Optional::empty)).keys().stream()
        .filter(found -> found.keyId().value().equals(key))
        .findAny()
        .orElseThrow()
        .version();
  }

  @Override
  public void repair() throws IOException {
    operator.cluster().awaitReady();
    operator.restore(backup);
    operator.awaitStatus(image, "AVAILABLE");
  }

  @Override
  public void verify() {
    assertThat(version(operator, key)).as("the version of key %s", key).isEqualTo(version);
    operator.insist("key", "rotate", key);
    assertThat(version(operator, key)).isGreaterThan(version);
  }
}
