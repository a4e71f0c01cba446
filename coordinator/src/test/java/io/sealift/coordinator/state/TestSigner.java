package io.sealift.coordinator.state;

import io.sealift.security.signature.TextSigner;
import java.util.List;

/** Signs the catalogue entries of tests that have no {@code secrets.key}. */
public final class TestSigner {
  public static final TextSigner SIGNER = new TextSigner(List.of(new byte[32]));

  private TestSigner() {}
}
