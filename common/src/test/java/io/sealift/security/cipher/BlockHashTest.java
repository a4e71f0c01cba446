package io.sealift.security.cipher;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.digest.Hashes;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockHashTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 511, 512, 513, 1023, 1024, 1025, 524_288})
  void aHashInPiecesIsTheSha256OfTheFirstBytes(int length) {
    byte[] plain = new byte[length + BlockHash.CHUNK_BYTES];
    new Random(length).nextBytes(plain);
    byte[] expected = Hashes.newSha256().digest(Arrays.copyOf(plain, length));

    assertThat(BlockHash.hashWithJdk(plain, length)).isEqualTo(expected);
    assertThat(BlockHash.of(plain, length)).isEqualTo(expected);
  }
}
