package io.sealift.agent.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.operations.doctor.RecentLogBuffer;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.protocol.message.AgentMessage.SiteDiagnosed;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.OfflinePeriod;
import io.sealift.protocol.message.OfflinePeriod.Cause;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.ManualRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a site reports, what that costs, and what it remembers. */
class DiagnosisSenderTest implements DiagnosisSender.DiagnosedAgent {
  @TempDir Path work;
  private final List<SiteDiagnosed> sent = new ArrayList<>();
  private Instant now = Instant.parse("2026-03-01T12:00:00Z");
  private RecentLogBuffer log = new RecentLogBuffer();
  private boolean isCutOff;
  private boolean isFull;
  private boolean hasFault = true;
  private int networkChecks;
  private DiagnosticStateStore stateStore;
  private DiagnosisSender sender;

  @Override
  public boolean isDisconnected() {
    return isCutOff;
  }

  @Override
  public List<CheckResult> checkMachine() {
    return List.of(
        isFull
            ? CheckResult.failed("disk", "full", "enlarge it")
            : CheckResult.ok("disk", "free at " + now));
  }

  @Override
  public List<CheckResult> checkNetwork() {
    networkChecks++;
    return isCutOff && hasFault
        ? List.of(CheckResult.failed("name", "unknown name", "add it"))
        : List.of();
  }

  @Override
  public boolean deliver(SiteDiagnosed report) {
    return sent.add(report);
  }

  @BeforeEach
  void start() {
    log = new RecentLogBuffer();
    stateStore =
        new DiagnosticStateStore(
            Optional.of(work.resolve("notes")),
            log,
            SecretRedactor::new,
            new ManualRuntime(() -> now));
    sender =
        new DiagnosisSender(
            new QualifiedAgentId(new RegionId("south"), new AgentId("agent-a")), this, stateStore);
  }

  private SiteDiagnosed after(int minutes) throws InterruptedException {
    now = now.plusSeconds(60L * minutes);
    sender.step(now);
    return sent.getLast();
  }

  @Test
  void theAgentReportsAtItsStartOnAChangeAndOnceForEachRequest() throws Exception {
    after(0);
    after(600);
    assertThat(sent).hasSize(1);
    isFull = true;
    assertThat(after(1).checks()).allMatch(CheckResult::hasFailed);
    sender.onMessage(new SiteMessage.DiagnosisWanted(7));
    assertThat(after(0).request()).isEqualTo(7);
    after(600);
    assertThat(sent).hasSize(3);
  }

  @Test
  void aMonthOfFlappingCostsLessThanThreeMegabytes() throws Exception {
    IntStream.range(0, 500).forEach(i -> log.add("line ".repeat(100)));
    for (int hour = 0; hour < 720; hour++) {
      isCutOff = hour % 3 == 1;
      isFull = !isFull;
      after(60);
    }
    assertThat(StrictJson.bytes(sent).length + networkChecks * 24_000).isLessThan(3_000_000);
    for (int request = 1; request < 500; request++) {
      sender.onMessage(new SiteMessage.DiagnosisWanted(request));
      after(0);
    }
    assertThat(after(0).request()).as("requests have a budget of their own").isBetween(50L, 100L);
  }

  @Test
  void aSiteThatReturnsNamesTheFaultOfItsLink() throws Exception {
    after(0);
    Instant cut = now;
    isCutOff = true;
    after(0);
    after(30);
    isCutOff = false;
    assertThat(after(30).absences())
        .containsExactly(
            new OfflinePeriod(
                Cause.LINK_DOWN, cut, now, Optional.of(new UntrustedText("unknown name"))));
  }

  @Test
  void aSlowStartDoesNotCountAsAnOfflinePeriod() throws Exception {
    hasFault = false;
    isCutOff = true;
    sender.step(now);
    isCutOff = false;
    assertThat(after(0).absences()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "false,false,CRASHED",
    "true,false,STOPPED",
    "false,true,POWER_LOST",
    "true,true,SHUT_DOWN"
  })
  void aRestartKeepsTheLogWithoutSecretsAndNamesItsCause(
      boolean hasEnded, boolean hasBooted, Cause cause) throws Exception {
    log.add("before token=PLANTED");
    stateStore.update(
        state -> state.withHasEnded(hasEnded).withBootId(hasBooted ? "other" : state.bootId()));
    stateStore.save();
    Instant end = now;
    now = now.plusSeconds(900);
    start();
    log.add("after");
    assertThat(after(0).absences())
        .containsExactly(new OfflinePeriod(cause, end, now, Optional.empty()));
    assertThat(after(0).log())
        .extracting(UntrustedText::text)
        .containsExactly("before token=[hidden]", "after");
    assertThat(work.resolve("notes")).content().doesNotContain("PLANTED");
  }

  @Test
  void consecutiveFailedStartsGiveOneReportAndOneOfflinePeriod() throws Exception {
    for (int i = 0; i < 9; i++) {
      sender.reportFatalError("wrong store");
      stateStore.save();
      now = now.plusSeconds(8);
      start();
    }
    assertThat(sent).hasSize(1);
    assertThat(after(0).absences()).extracting(OfflinePeriod::cause).containsExactly(Cause.FAILED);
  }

  @Test
  void theLogNeedsNoDisk() throws Exception {
    Files.delete(work);
    log.add("disk lost");
    stateStore.save();
    assertThat(after(0).log()).containsExactly(new UntrustedText("disk lost"));
  }
}
