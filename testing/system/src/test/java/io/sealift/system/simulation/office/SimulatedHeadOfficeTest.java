package io.sealift.system.simulation.office;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.RestFailure;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi;
import io.sealift.system.log.ExpectedErrors;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real coordinators without any site. */
@ExpectedErrors("the simulated process was killed")
final class SimulatedHeadOfficeTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Simulation simulation = new Simulation(1);
  private final MemoryBroker broker = new MemoryBroker(simulation, new SimulatedMachine("office"));
  private SimulatedHeadOffice office;

  @BeforeEach
  void start(@TempDir Path directory) {
    office = new SimulatedHeadOffice(simulation, broker, directory, List.of(new RegionId("north")));
    office.start();
    assertThat(simulation.runUntil(office::isReady, MINUTE)).as("%s", office.failure()).isTrue();
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  private void createAccount(String name) throws IOException, InterruptedException {
    office.call(AccountApi.CREATE_ACCOUNT, new AccountApi.NewAccount(name, Optional.empty()));
  }

  private EngineClaim claim() {
    return office.state().find(EngineClaim.class, EngineClaim.KEY).orElseThrow();
  }

  @Test
  void aRestartKeepsAnAccount() throws Exception {
    createAccount("alice");
    office.stop();
    office.start();
    simulation.run(MINUTE);

    assertThatThrownBy(() -> createAccount("alice")).isInstanceOf(RestFailure.class);
  }

  @Test
  void aStandbyReplacesAPausedOwner() throws Exception {
    office.addCoordinator().start();
    office.coordinators().get(0).pause(true);
    simulation.run(MINUTE);
    createAccount("alice");
    office.pause(false);
    createAccount("bob");

    assertThat(claim().coordinatorId()).isEqualTo("coordinator-2");
  }

  @Test
  void failedCommitsLoseNoAcceptedRequest() throws Exception {
    office.addCoordinator().start();
    office.setCommitFaultPercent(15);
    List<AccountId> accepted = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      try {
        createAccount("user-" + i);
        accepted.add(new AccountId("user-" + i));
      } catch (IOException e) {
        assertThat(e).isNotInstanceOf(RestFailure.class);
        simulation.run(Duration.ofSeconds(10));
      }
    }

    assertThat(claim().generation().number()).isGreaterThan(3);
    assertThat(accepted)
        .hasSizeGreaterThan(20)
        .allMatch(id -> office.state().account(id).isPresent());
  }

  @Test
  void aWebhookLearnsThatKafkaIsDown() throws Exception {
    office.call(
        AccountApi.ADD_WEBHOOK,
        new AccountApi.NewWebhook("https://chat.example/hook", Optional.empty()));
    broker.setDown(true);
    simulation.run(Duration.ofMinutes(7));

    assertThat(office.webhookMessages()).anyMatch(text -> text.contains("Kafka does not answer"));
  }

  @Test
  void theEngineCountsSkippedDays() {
    simulation.run(MINUTE);
    office.skipIdle(Duration.ofDays(9));
    simulation.run(Duration.ofHours(1));

    ClockReading reading = ClockReading.of(office.state()).orElseThrow();
    assertThat(reading.jump()).isZero();
    assertThat(Duration.between(reading.engineTime(), simulation.now()))
        .isBetween(Duration.ZERO, Duration.ofMinutes(6));
  }
}
