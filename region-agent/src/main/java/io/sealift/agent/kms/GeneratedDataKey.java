package io.sealift.agent.kms;

import io.sealift.agent.envelope.DataKey;
import io.sealift.protocol.message.WrappedKey;

/** A new data key, both plain and wrapped. Closing wipes the plain key. */
public record GeneratedDataKey(DataKey dataKey, WrappedKey wrapped) implements AutoCloseable {
  @Override
  public void close() {
    dataKey.close();
  }
}
