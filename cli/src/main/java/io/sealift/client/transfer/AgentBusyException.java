package io.sealift.client.transfer;

import java.io.IOException;

/** The agent has no place for another transfer of this account now. Waiting helps. */
public final class AgentBusyException extends IOException {
  AgentBusyException(String message) {
    super(message);
  }
}
