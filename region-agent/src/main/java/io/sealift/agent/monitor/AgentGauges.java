package io.sealift.agent.monitor;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.envelope.CipherSelfTest;
import io.sealift.agent.store.StoreSpace;
import io.sealift.model.AgentId;
import io.sealift.runtime.telemetry.CertificateGauges;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.security.tls.TlsCertificate;
import java.time.InstantSource;
import java.util.function.Supplier;

/** The gauges of an agent: its store, its certificates and its cipher. */
public final class AgentGauges {
  private AgentGauges() {}

  public static void register(
      MeterRegistry registry,
      AgentId agentId,
      Supplier<StoreSpace> space,
      TlsCertificate certificate,
      CipherSelfTest selfTest,
      InstantSource clock) {
    Gauge.builder(MetricNames.AGENT_INFO, () -> 1).tag("agent", agentId.value()).register(registry);
    Gauge.builder(MetricNames.STORE_FREE, () -> space.get().freeBytes())
        .baseUnit("bytes")
        .register(registry);
    Gauge.builder(MetricNames.STORE_SIZE, () -> space.get().totalBytes())
        .baseUnit("bytes")
        .register(registry);
    CertificateGauges.register(registry, "agent-control", clock, certificate::expiresAt);
    Gauge.builder(MetricNames.SEAL_SPEED, selfTest, CipherSelfTest::bytesPerSecond)
        .baseUnit("bytes_per_second")
        .register(registry);
  }
}
