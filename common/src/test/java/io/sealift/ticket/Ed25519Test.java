package io.sealift.ticket;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Ed25519Test {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 400})
  void bouncyCastleAndTheJdkGiveTheSameSignature(int length) {
    KeyPair pair = Ed25519.newKeyPair();
    byte[] message = new byte[length];
    new SplittableRandom(length).nextBytes(message);

    byte[] signature = Ed25519.sign(pair.getPrivate(), message);

    assertThat(signature).isEqualTo(Ed25519.signByJdk(pair.getPrivate(), message));
    assertThat(Ed25519.verifies(pair.getPublic(), message, signature)).isTrue();
  }
}
