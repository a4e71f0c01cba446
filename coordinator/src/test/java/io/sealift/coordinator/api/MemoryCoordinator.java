package io.sealift.coordinator.api;

import io.sealift.coordinator.CopyDryRunPlanner;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.backup.FakeBranch;
import io.sealift.coordinator.decision.MemoryEngine;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The real API in front of a {@link MemoryEngine}, for tests of its clients. It needs no Kafka.
 * Safe for use by many threads.
 */
public final class MemoryCoordinator implements AutoCloseable {
  /** The key of the operator {@code alice}. */
  public static final AccessKey ALICE = ApiFixture.ALICE_KEY;

  /** The key of the operator {@code bob}. */
  public static final AccessKey BOB = ApiFixture.BOB_KEY;

  public static final AccessKey ADMINISTRATOR = ApiFixture.ADMIN_KEY;

  private final Path directory;
  private final Set<RegionId> regions;
  private final MemoryEngine engine;
  private volatile ApiFixture api;
  private volatile Optional<FakeBranch> branch = Optional.empty();
  private volatile TestAgents.ControlPort agents = TestAgents.ControlPort.UNUSED;

  /** Starts a new cluster, in which each region has one agent. */
  public MemoryCoordinator(Path directory, List<String> regions, TransferMode transfer) {
    this.directory = directory;
    this.regions = regions.stream().map(RegionId::new).collect(Collectors.toSet());
    EnginePolicy policy =
        TestPolicies.withTransfer(TestPolicies.reachingAll(this.regions), transfer);
    engine = new MemoryEngine(policy);
    api = start(directory, engine, policy);
    api.replica
        .read(state -> List.copyOf(state.all(Account.class, Account.KIND)))
        .forEach(engine::put);
  }

  private static ApiFixture start(Path directory, MemoryEngine engine, EnginePolicy policy) {
    ApiFixture started;
    try {
      started = new ApiFixture(directory, policy);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    started.engine.decidesWithKey(engine::decide);
    started.dryRun = new CopyDryRunPlanner(policy, started.agents, () -> started.now);
    engine.restart(
        policy,
        (key, entity) -> {
          started.replica.apply(key, entity.orElse(null));
          entity.ifPresent(started.waiter::onEntity);
        });
    return started;
  }

  /** Restarts on another port, with this value of the setting {@code copy.transfer}. */
  public void restartWith(TransferMode transfer) {
    api.close();
    api =
        start(
            directory,
            engine,
            TestPolicies.withTransfer(TestPolicies.reachingAll(regions), transfer));
  }

  public int port() {
    return api.port;
  }

  public MemoryEngine engine() {
    return engine;
  }

  /** From now on, the agents of all regions announce this port. */
  public void agentsListenAt(TestAgents.ControlPort port) {
    agents = port;
  }

  public DirectiveMessage.TicketKey ticketKey() {
    return api.tickets.announcement();
  }

  /**
   * Brings the clock, the agents' heartbeats and the engine up to date. Call it before requests.
   */
  public void catchUp() {
    engine.work();
    Instant now = Instant.now();
    api.now = now;
    for (RegionId region : regions) {
      AgentRegistered agent = TestAgents.at(agents, region, now);
      if (engine.isStopped(region)) {
        api.agents.unregister(agent.qualifiedId());
      } else {
        api.agents.recordRegistration(agent, now);
      }
    }
    branch.ifPresent(this::exchangeBackups);
  }

  /** From now on, this region has a key ring, and exchanges backups before each request. */
  public void backUpWith(String region) {
    FakeBranch site = new FakeBranch(new RegionId(region));
    api.replica.read(site::records).forEach(engine::put);
    branch = Optional.of(site);
  }

  private synchronized void exchangeBackups(FakeBranch site) {
    try {
      // One round each for the request, the two backups, and the site's receipt.
      for (int round = 0; round < 4; round++) {
        site.round(api.backups);
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Moves all jobs to the front of the archive, and returns their ids in this order. */
  public List<String> archiveJobs() {
    List<ArchivedJobOrOperation> archived = engine.archiveJobs();
    api.archive.records.addAll(0, archived);
    return archived.stream()
        .map(orOperation -> ((CopyJob) orOperation.entities().get(0)).jobId().value())
        .toList();
  }

  @Override
  public void close() {
    api.close();
  }
}
