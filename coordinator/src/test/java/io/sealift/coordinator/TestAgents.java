package io.sealift.coordinator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.json.StrictJson;
import java.time.Instant;
import java.util.Optional;

/** What agents say of themselves, for tests that look at a part of it. */
public final class TestAgents {
  private TestAgents() {}

  /** An agent whose store has a byte left of two. */
  public static AgentRegistered agent(
      String id, RegionId region, int slots, int freeSlots, Instant at) {
    return agent(id, region, slots, freeSlots, new Store(1, 2), at);
  }

  /** A region's store, and the room in it. */
  public record Store(StoreIdentity identity, long freeBytes, long totalBytes) {
    /** A store with so much room. */
    public Store(long freeBytes, long totalBytes) {
      this(new StoreIdentity(new StoreId("st-1"), Optional.empty()), freeBytes, totalBytes);
    }
  }

  /** An agent that works with this store. */
  public static AgentRegistered agent(String id, RegionId region, StoreIdentity store, Instant at) {
    return agent(id, region, 1, 1, new Store(store, 1, 2), at);
  }

  /** An agent with so much room. */
  public static AgentRegistered agent(
      String id, RegionId region, int slots, int freeSlots, Store store, Instant at) {
    return agent(
        new QualifiedAgentId(region, new AgentId(id)),
        ControlPort.UNUSED,
        slots,
        freeSlots,
        store,
        at);
  }

  /** The control port of an agent, and the fingerprint of its certificate. */
  public record ControlPort(Endpoint endpoint, String certificateSha256) {
    public static final ControlPort UNUSED =
        new ControlPort(new Endpoint("127.0.0.1", 7002), "ab".repeat(32));
  }

  /** The only agent of a region, with an empty store of 1 GiB. */
  public static AgentRegistered at(ControlPort port, RegionId region, Instant at) {
    QualifiedAgentId name = new QualifiedAgentId(region, new AgentId("agent-" + region));
    return agent(name, port, 4, 4, new Store(1 << 30, 1 << 30), at);
  }

  /** An agent with another address in its settings than that of its machine. */
  public static AgentRegistered on(Endpoint machine, RegionId region, Instant at) {
    AgentRegistered plain = at(ControlPort.UNUSED, region, at);
    ObjectNode json = StrictJson.mapper().valueToTree(plain);
    return StrictJson.mapper()
        .convertValue(json.put("ownEndpoint", machine.toString()), AgentRegistered.class);
  }

  private static AgentRegistered agent(
      QualifiedAgentId name, ControlPort port, int slots, int freeSlots, Store store, Instant at) {
    return new AgentRegistered(
        name.agentId(),
        name.region(),
        store.identity(),
        ProgramRelease.CURRENT,
        new Endpoint("127.0.0.1", 7001),
        port.endpoint(),
        Optional.empty(),
        port.certificateSha256(),
        "Z3JhbnQ=",
        "c2lnbg==",
        slots,
        freeSlots,
        false,
        store.freeBytes(),
        store.totalBytes(),
        "native",
        1_000_000,
        StoreStatus.directory("/store"),
        KeyProtection.DEFAULT,
        at,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** An agent with a bucket without a limit, and with Vault. */
  public static AgentRegistered withVault(
      String id, RegionId region, Optional<String> problem, Instant at) {
    return withBucket(id, region, Optional.empty(), problem, at);
  }

  public static AgentRegistered withBucket(
      String id,
      RegionId region,
      Optional<String> storeProblem,
      Optional<String> problem,
      Instant at) {
    AgentRegistered plain = agent(id, region, 1, 1, at);
    return new AgentRegistered(
        plain.agentId(),
        region,
        plain.store(),
        ProgramRelease.CURRENT,
        plain.blockEndpoint(),
        plain.controlEndpoint(),
        Optional.empty(),
        plain.certificateSha256(),
        plain.grantPublicKey(),
        plain.signingPublicKey(),
        1,
        1,
        false,
        StoreStatus.UNLIMITED_BYTES,
        StoreStatus.UNLIMITED_BYTES,
        plain.sealEngine(),
        1,
        new StoreStatus(
            StoreStatus.Kind.S3,
            "s3://images/east",
            Optional.empty(),
            storeProblem.map(UntrustedText::new),
            Optional.empty(),
            Optional.empty()),
        new KeyProtection(KeyProtection.Kind.VAULT, problem.map(UntrustedText::new)),
        at,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
