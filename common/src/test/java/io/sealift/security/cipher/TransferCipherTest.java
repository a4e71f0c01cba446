package io.sealift.security.cipher;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransferCipherTest {
  private static final byte[] KEY = new byte[TransferCipher.KEY_LENGTH];
  private static final byte[] NOTHING = {};
  private static final byte[] PLAIN = new byte[100];

  private static byte[] sealed(TransferCipher cipher) {
    byte[] sealed = new byte[PLAIN.length + TransferCipher.TAG_LENGTH];
    cipher.seal(NOTHING, PLAIN, PLAIN.length, sealed, 0);
    return sealed;
  }

  /** Equal bytes under an equal nonce would have an equal tag. */
  @Test
  void messagesOfBothSidesNeverShareANonce() {
    List<String> tags = new ArrayList<>();
    try (TransferCipher client = TransferCipher.ofClient(KEY);
        TransferCipher agent = TransferCipher.ofAgent(KEY)) {
      for (int number = 0; number < 3; number++) {
        tags.add(HexFormat.of().formatHex(sealed(client)).substring(2 * PLAIN.length));
        tags.add(HexFormat.of().formatHex(sealed(agent)).substring(2 * PLAIN.length));
      }
    }

    assertThat(tags).doesNotHaveDuplicates();
  }

  @Test
  void aMessageOpensOnlyOnce() {
    try (TransferCipher client = TransferCipher.ofClient(KEY);
        TransferCipher agent = TransferCipher.ofAgent(KEY)) {
      byte[] sealed = sealed(client);

      assertThat(agent.open(NOTHING, sealed, PLAIN.length, new byte[PLAIN.length])).isTrue();
      assertThat(agent.open(NOTHING, sealed, PLAIN.length, new byte[PLAIN.length])).isFalse();
    }
  }
}
