package io.sealift.security.signature;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import java.security.Signature;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Ed25519Test {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 400})
  void bouncyCastleAndTheJdkGiveTheSameSignature(int length) throws Exception {
    KeyPair pair = Ed25519.newKeyPair();
    byte[] message = new byte[length];
    new SplittableRandom(length).nextBytes(message);

    Signature jdk = Signature.getInstance("Ed25519");
    jdk.initSign(pair.getPrivate());
    jdk.update(message);

    byte[] signature = Ed25519.sign(pair.getPrivate(), message);

    assertThat(signature).isEqualTo(jdk.sign());
    assertThat(Ed25519.verifies(pair.getPublic(), message, signature)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 63, 65})
  void aSignatureOfAnotherLengthIsWrong(int length) {
    KeyPair pair = Ed25519.newKeyPair();
    byte[] message = {1};
    byte[] signature = Arrays.copyOf(Ed25519.sign(pair.getPrivate(), message), length);

    assertThat(Ed25519.verifies(pair.getPublic(), message, signature)).isFalse();
  }

  @Test
  void aSignatureHoldsOnlyForItsKeyAndItsMessage() {
    KeyPair pair = Ed25519.newKeyPair();
    byte[] message = {1};
    byte[] signature = Ed25519.sign(pair.getPrivate(), message);

    assertThat(Ed25519.verifies(Ed25519.newKeyPair().getPublic(), message, signature)).isFalse();
    assertThat(Ed25519.verifies(pair.getPublic(), new byte[] {2}, signature)).isFalse();
  }
}
