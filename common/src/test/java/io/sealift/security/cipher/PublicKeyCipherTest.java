package io.sealift.security.cipher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublicKeyCipherTest {
  private static final byte[] SECRET = new byte[32];
  private static final byte[] CONTEXT = {1};
  private static final int FRAME = 4 + 65_536 + 16;

  private static byte[] seal(byte[] plain) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (OutputStream output =
        PublicKeyCipher.encrypt(PublicKeyCipher.publicKey(SECRET), CONTEXT, file)) {
      output.write(plain);
    }
    return file.toByteArray();
  }

  private static byte[] open(byte[] context, byte[] file) throws IOException {
    try (InputStream input =
        PublicKeyCipher.decrypt(SECRET, context, new ByteArrayInputStream(file))) {
      return input.readAllBytes();
    }
  }

  private static void assertDamaged(byte[]... pieces) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    Arrays.stream(pieces).forEach(file::writeBytes);
    assertThatThrownBy(() -> open(CONTEXT, file.toByteArray())).isInstanceOf(IOException.class);
  }

  private static byte[] frame(byte[] file, int index) {
    return Arrays.copyOfRange(
        file, 32 + index * FRAME, Math.min(file.length, 32 + (index + 1) * FRAME));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 65_535, 65_536, 65_537, 131_072})
  void aStreamOfAnyLengthOpensOnlyInItsContext(int length) throws IOException {
    byte[] plain = new byte[length];
    new Random(length).nextBytes(plain);

    assertThat(open(CONTEXT, seal(plain))).isEqualTo(plain);
    assertThatThrownBy(() -> open(new byte[] {2}, seal(plain))).isInstanceOf(IOException.class);
  }

  @Test
  void aStreamThatIsAlteredOrCutAnywhereIsRefused() throws IOException {
    byte[] file = seal(new byte[4]);
    for (int at = 0; at < file.length; at++) {
      byte[] altered = file.clone();
      altered[at] ^= 1;
      assertDamaged(altered);
      assertDamaged(Arrays.copyOf(file, at));
    }
  }

  @Test
  void framesCannotBeLeftOutMovedOrTakenFromAnotherStream() throws IOException {
    byte[] file = seal(new byte[140_000]);
    byte[] start = Arrays.copyOf(file, 32);

    assertDamaged(start, frame(file, 0), frame(file, 1));
    assertDamaged(start, frame(file, 0), frame(file, 2));
    assertDamaged(start, frame(file, 1), frame(file, 0), frame(file, 2));
    assertDamaged(start, frame(file, 0), frame(seal(new byte[140_000]), 1), frame(file, 2));
  }
}
