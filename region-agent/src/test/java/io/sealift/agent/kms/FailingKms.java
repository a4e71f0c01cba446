package io.sealift.agent.kms;

import io.sealift.agent.envelope.DataKey;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.WrappedKey;
import java.util.List;

/** Another key service whose first calls fail. Confined to one thread. */
final class FailingKms implements Kms {
  private final Kms kms;
  private final FailureCode code;
  private final int failures;
  private int calls;

  FailingKms(Kms kms, FailureCode code, int failures) {
    this.kms = kms;
    this.code = code;
    this.failures = failures;
  }

  /** How often it was called. */
  int calls() {
    return calls;
  }

  private Kms answering() throws KmsException {
    calls++;
    if (calls <= failures) {
      throw new KmsException(code, "no");
    }
    return kms;
  }

  @Override
  public GeneratedDataKey generateDataKey(
      KeyReference key, AccountId caller, EncryptionContext context) throws KmsException {
    return answering().generateDataKey(key, caller, context);
  }

  @Override
  public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    return answering().unwrap(wrapped, context);
  }

  @Override
  public KeyDescription change(TaskMessage.ChangeKey task) throws KmsException {
    return answering().change(task);
  }

  @Override
  public boolean isUsable(KeyId keyId, int version) {
    return kms.isUsable(keyId, version);
  }

  @Override
  public List<KeyDescription> list() throws KmsException {
    return answering().list();
  }
}
