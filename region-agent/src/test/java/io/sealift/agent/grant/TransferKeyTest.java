package io.sealift.agent.grant;

import static org.assertj.core.api.Assertions.assertThat;

import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;

/** Keys of uploads that reach an agent through a coordinator. */
public class TransferKeyTest {
  private static final String PATH = "/v1/uploads/s-1/0";
  private static final byte[] KEY = new byte[32];

  private final GrantKeyPair agent = GrantKeyPair.generate();

  private byte[] sealed(byte[] info) throws Exception {
    return sealed(agent.publicKey(), info, PATH, KEY);
  }

  /** Encrypts the secret of an upload, as a web page does. */
  public static byte[] sealed(byte[] publicKey, String path, byte[] secret) throws Exception {
    return sealed(publicKey, HpkeSuite.transferInfo(), path, secret);
  }

  private static byte[] sealed(byte[] publicKey, byte[] info, String path, byte[] secret)
      throws Exception {
    HPKE hpke = HpkeSuite.create();
    HPKEContextWithEncapsulation sender =
        hpke.setupBaseS(hpke.deserializePublicKey(publicKey), info);
    return Arrays.concatenate(
        sender.getEncapsulation(), sender.seal(HpkeSuite.associatedData(path), secret));
  }

  @Test
  void onlyTheAgentOpensTheKeyAndOnlyForItsSegment() throws Exception {
    byte[] sealed = sealed(HpkeSuite.transferInfo());

    assertThat(agent.openTransferKey(sealed, PATH))
        .hasValueSatisfying(opened -> assertThat(opened).isEqualTo(KEY));
    assertThat(agent.openTransferKey(sealed, "/v1/uploads/s-1/1")).isEmpty();
    assertThat(GrantKeyPair.generate().openTransferKey(sealed, PATH)).isEmpty();
    assertThat(agent.openTransferKey(Arrays.copyOf(sealed, 31), PATH)).isEmpty();
  }

  @Test
  void aGrantIsNoTransferKey() throws Exception {
    assertThat(agent.openTransferKey(sealed(HpkeSuite.info()), PATH)).isEmpty();
  }
}
