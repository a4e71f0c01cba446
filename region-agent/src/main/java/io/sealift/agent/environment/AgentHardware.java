package io.sealift.agent.environment;

import io.sealift.agent.envelope.CipherSelfTest;
import java.util.function.Supplier;

/** The memory that an agent may use, and the measurement of its processor. */
public record AgentHardware(long heapBytes, Supplier<CipherSelfTest> cipher) {
  static final AgentHardware SYSTEM =
      new AgentHardware(Runtime.getRuntime().maxMemory(), CipherSelfTest::run);
}
