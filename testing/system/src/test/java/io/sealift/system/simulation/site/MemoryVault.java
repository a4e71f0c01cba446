package io.sealift.system.simulation.site;

import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.FailureCode;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.WrappedKey;
import java.util.Base64;
import java.util.Optional;

/** A key in Vault that can be unreachable. It binds a secret to its context, but hides nothing. */
public final class MemoryVault implements ExternalMasterKey {
  private static final String OUTAGE = "Vault does not answer";

  private boolean isDown;

  void setDown(boolean isStopped) {
    isDown = isStopped;
  }

  @Override
  public String seal(byte[] plain, byte[] context) throws KmsException {
    return prefix(context) + Base64.getEncoder().encodeToString(plain);
  }

  @Override
  public byte[] open(String sealed, byte[] context) throws KmsException {
    String prefix = prefix(context);
    if (!sealed.startsWith(prefix)) {
      throw new KmsException(FailureCode.KEY_NOT_FOUND, "Vault has sealed this in another context");
    }
    return Base64.getDecoder().decode(sealed.substring(prefix.length()));
  }

  private String prefix(byte[] context) throws KmsException {
    if (isDown) {
      throw KmsException.outage(OUTAGE);
    }
    return WrappedKey.VAULT_PREFIX + "1:" + Hashes.shortSha256Hex(context);
  }

  @Override
  public boolean isUnavailable() {
    return isDown;
  }

  @Override
  public Optional<String> findProblem(String sealed, byte[] context) {
    return isDown ? Optional.of(OUTAGE) : Optional.empty();
  }
}
