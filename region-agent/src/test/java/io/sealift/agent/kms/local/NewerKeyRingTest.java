package io.sealift.agent.kms.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.agent.testing.LoneKms;
import io.sealift.model.RegionId;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.cipher.PasswordCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restore moves a damaged key ring away, but must leave that of a later release. */
class NewerKeyRingTest {
  private final KeyRingLocator locator;
  private final KeyRingBackupCopy backup;
  private final Path file;

  NewerKeyRingTest(@TempDir Path root) throws Exception {
    locator = KeyRingLocator.in(root.resolve("keys"));
    var _ = LoneKms.ring(locator, new RegionId("north"), Clock.systemUTC()).keyService();
    backup = KeyRingBackupCopy.read(locator);
    file = root.resolve("keys").resolve(KeyRingStorage.RING_FILE);
  }

  private void assertRefused(byte[] ring, String reason) throws IOException {
    Files.write(file, ring);
    assertThatThrownBy(
            () -> new PersistentKeyRing(locator, new SecureRandom()).change(same -> same))
        .hasMessageContaining(reason);
    assertThatThrownBy(() -> backup.restoreTo(locator, Instant.EPOCH)).hasMessageContaining(reason);
    assertThat(file).hasBinaryContent(ring);
  }

  @ParameterizedTest
  @CsvSource({"later, needs a newer Sealift", "needsRelease, needs Sealift 99.0.0"})
  void aNewFieldIsNeverDropped(String field, String reason) throws Exception {
    PasswordCipher seal =
        PasswordCipher.of(locator.passwords().all().get(0), Files.readAllBytes(file)).orElseThrow();
    ObjectNode ring = StrictJson.mapper().valueToTree(backup.ring());

    assertRefused(
        seal.seal(StrictJson.bytes(ring.put(field, "99.0.0")), new SecureRandom()), reason);
  }

  @Test
  void aLaterVersionDiffersFromAFlippedBit() throws IOException {
    byte[] flipped = Files.readAllBytes(file);
    flipped[3] ^= 1;
    assertRefused(ByteBuffer.allocate(100).putInt(5).array(), "needs a newer Sealift");

    Files.write(file, flipped);

    assertThat(backup.restoreTo(locator, Instant.EPOCH).changes()).contains("restored");
  }
}
