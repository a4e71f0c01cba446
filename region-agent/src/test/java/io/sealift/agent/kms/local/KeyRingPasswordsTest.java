package io.sealift.agent.kms.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.testing.LoneKms;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.security.cipher.RandomPassword;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where the passwords of a ring come from, and which of them are stretched. */
@Tag("gate")
class KeyRingPasswordsTest {
  private static final RegionId REGION = new RegionId("north");

  @TempDir Path home;

  private KeyRingLocator place(Optional<String> command) {
    return KeyRingLocator.of(
        new KeyRingSettings(
            home.resolve("keys"),
            home.resolve("etc/password"),
            Optional.empty(),
            command,
            Optional.empty()),
        Optional::empty);
  }

  private KeyRingId start(Optional<String> command) throws KmsException {
    return LoneKms.ring(place(command), REGION, Clock.systemUTC()).check().ringId();
  }

  @Test
  void aCommandTakesOverFromTheFile() throws Exception {
    KeyRingId id = start(Optional.empty());

    assertThat(start(Optional.of("echo new"))).isEqualTo(id);
    assertThatThrownBy(() -> start(Optional.empty())).hasMessageContaining("password is wrong");
    Files.delete(home.resolve("etc/password"));
    assertThat(start(Optional.of("echo new"))).isEqualTo(id);
  }

  @ParameterizedTest
  @CsvSource({
    "echo secret; exit 3,ended with exit code 3",
    "true,is empty",
    "seq 1000,more than 1024 bytes"
  })
  void aBadCommandCreatesNothing(String command, String reason) {
    assertThatThrownBy(() -> start(Optional.of(command)))
        .hasMessageEndingWith(reason)
        .hasMessageNotContaining("secret");
    assertThat(home).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aRestoreUsesTheMachinesNewPasswordAndWritesNone(boolean isRingLost) throws Exception {
    KeyRingId id = start(Optional.of("echo old"));
    Map<String, byte[]> saved = KeyRingBackupCopy.read(place(Optional.of("echo old"))).files();
    if (isRingLost) {
      Files.delete(home.resolve("keys/keys.sealed"));
    }

    KeyRingLocator locator = place(Optional.of("echo new"));
    KeyRingBackupCopy.of(saved, locator).restoreTo(locator, Instant.EPOCH);

    assertThat(start(Optional.of("echo new"))).isEqualTo(id);
    assertThat(home.toFile().list()).containsExactly("keys");
    assertThat(home.resolve("keys").toFile().list()).containsOnly("keys.sealed", "lock");
  }

  @Test
  void aCredentialComesFromTheDirectoryOfTheService() throws Exception {
    Optional<String> directory = Optional.of(home.toString());
    Files.writeString(home.resolve("ring"), "secret");

    assertThat(KeyRingPasswords.parseLines(PasswordCommand.loadCredential("ring", directory)))
        .containsExactly("secret");
    assertThatThrownBy(() -> PasswordCommand.loadCredential("other", directory))
        .hasMessageContaining("LoadCredential=other");
  }

  private int iterations() throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(home.resolve("keys/keys.sealed"))).getInt(4);
  }

  /** Returns a password that looks like one of Sealift's. */
  private static String lookalike() {
    return RandomPassword.generate(new SecureRandom()).text() + "\n";
  }

  @Test
  void aDrawnPasswordStaysUnstretchedWhenAnotherProcessChangesTheRing() throws Exception {
    start(Optional.empty());
    byte[] before = Files.readAllBytes(home.resolve("keys/keys.sealed"));

    KeyRingFileCodec codec = new KeyRingFileCodec(Optional.empty(), new SecureRandom());
    KeyRingPasswords passwords = place(Optional.empty()).passwords();
    byte[] after = codec.seal(codec.open(before, passwords.all()), passwords);
    Files.write(home.resolve("keys/keys.sealed"), after);

    assertThat(after).isNotEqualTo(before);
    assertThat(iterations()).isEqualTo(1);
  }

  @Test
  void aPasswordThatReplacesTheDrawnOneIsStretched() throws Exception {
    start(Optional.empty());
    Path file = home.resolve("etc/password");
    AtomicFile.writePrivate(file, lookalike() + Files.readString(file));

    start(Optional.empty());

    assertThat(iterations()).isEqualTo(51_200);
  }

  @Test
  void aPasswordThatWasThereBeforeTheRingIsStretched() throws Exception {
    AtomicFile.writePrivate(
        Files.createDirectory(home.resolve("etc")).resolve("password"), lookalike());

    start(Optional.empty());

    assertThat(iterations()).isEqualTo(51_200);
  }

  @Test
  void aPasswordFromACommandIsStretched() throws Exception {
    start(Optional.of("echo " + lookalike()));

    assertThat(iterations()).isEqualTo(51_200);
  }

  @Test
  void aRingWithLoweredIterationsDoesNotOpen() throws Exception {
    start(Optional.of("echo chosen"));
    Path ring = home.resolve("keys/keys.sealed");
    Files.write(ring, ByteBuffer.wrap(Files.readAllBytes(ring)).putInt(4, 1).array());

    assertThatThrownBy(() -> start(Optional.of("echo chosen"))).hasMessageContaining("damaged");
  }
}
