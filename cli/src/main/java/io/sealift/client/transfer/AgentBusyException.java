package io.sealift.client.transfer;

import java.io.IOException;

/** Thrown when the agent has no free transfer slot for this account. Retry later. */
public final class AgentBusyException extends IOException {
  AgentBusyException(String message) {
    super(message);
  }
}
