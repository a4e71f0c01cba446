package io.sealift.security.cipher;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JdkAeadCipherTest {
  private static final byte[] ASSOCIATED = {1, 2, 3};

  /** The lengths are around those at which the warm-up starts, and around a block's. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 255, 256, 257, 511, 512, 513, 32_767, 32_768, 524_287, 524_288})
  void theWarmUpLeavesMessagesAsTheyAre(int length) {
    assertSealsAndOpens(length, length);
  }

  @Test
  void ciphersOfSeveralThreadsShareTheWarmUp() {
    IntStream.range(0, 32).parallel().forEach(seed -> assertSealsAndOpens(70_001, seed));
  }

  private static void assertSealsAndOpens(int length, long seed) {
    Random random = new Random(seed);
    byte[] key = bytes(random, AeadCipher.KEY_LENGTH);
    byte[] nonce = bytes(random, AeadCipher.NONCE_LENGTH);
    byte[] plain = bytes(random, length);
    byte[] sealed = new byte[length + AeadCipher.TAG_LENGTH];
    byte[] opened = new byte[length];

    try (AeadCipher cipher = new JdkAeadCipher(key)) {
      cipher.begin(nonce, ASSOCIATED);
      cipher.seal(plain, 0, length, sealed, 0);
      cipher.copyTag(sealed, length);
      byte[] tag = Arrays.copyOfRange(sealed, length, sealed.length);
      cipher.begin(nonce, ASSOCIATED);

      assertThat(cipher.open(sealed, 0, length, tag, opened, 0)).isTrue();
    }
    assertThat(sealed).isEqualTo(AesGcm.seal(key, nonce, ASSOCIATED, plain));
    assertThat(opened).isEqualTo(plain);
  }

  private static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
