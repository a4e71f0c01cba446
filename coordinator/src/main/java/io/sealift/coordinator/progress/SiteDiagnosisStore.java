package io.sealift.coordinator.progress;

import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.DiagnosisApi.AbsenceJson;
import io.sealift.protocol.api.DiagnosisApi.AgentLogJson;
import io.sealift.protocol.api.DiagnosisApi.CheckJson;
import io.sealift.protocol.api.DiagnosisApi.RegionLogsJson;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.SiteDiagnosed;
import io.sealift.protocol.message.OfflinePeriod;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.StateFile;
import io.sealift.runtime.schedule.Scheduler;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Keeps each agent's last diagnosis: its {@code sealift doctor} results and recent log. Diagnoses
 * are also saved in files, because Kafka drops the messages of an offline site after a day.
 * Thread-safe.
 */
public final class SiteDiagnosisStore {
  /** The limit of diagnoses per region, because a hostile site can invent any number of agents. */
  private static final int MAX_AGENTS = 8;

  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);

  private record ReceivedDiagnosis(SiteDiagnosed report, Instant at) {}

  private record RegionDiagnoses(RegionId region, List<ReceivedDiagnosis> agents) {}

  private final LiveAgents agents;
  private final Map<RegionId, List<ReceivedDiagnosis>> diagnoses = new ConcurrentHashMap<>();
  private final Map<RegionId, Instant> requests = new ConcurrentHashMap<>();
  private final Set<RegionId> unsent = ConcurrentHashMap.newKeySet();
  private final Set<RegionId> unsaved = ConcurrentHashMap.newKeySet();

  SiteDiagnosisStore(LiveAgents agents) {
    this.agents = agents;
  }

  /** Stores the diagnostic results and log that an agent reports. Ignores other messages. */
  public void onAgentMessage(AgentMessage message, Instant at) {
    if (message instanceof SiteDiagnosed report && agents.admits(report.region(), at)) {
      diagnoses.merge(
          report.region(),
          List.of(new ReceivedDiagnosis(report, at)),
          (old, added) ->
              Stream.concat(
                      added.stream(),
                      old.stream()
                          .filter(other -> !other.report().agentId().equals(report.agentId())))
                  .limit(MAX_AGENTS)
                  .toList());
      unsaved.add(report.region());
    }
  }

  void remove(RegionId region) {
    diagnoses.remove(region);
    unsaved.add(region);
  }

  public void request(RegionId region, Instant now) {
    requests.put(region, now);
    unsent.add(region);
  }

  /**
   * Sends each pending request for a diagnosis to its site. No retry is needed, because Kafka keeps
   * the request for an offline site.
   */
  public void sendRequests(BiConsumer<RegionId, SiteMessage> sender) {
    for (RegionId region : List.copyOf(unsent)) {
      unsent.remove(region);
      sender.accept(
          region,
          new SiteMessage.DiagnosisWanted(
              requests.getOrDefault(region, Instant.EPOCH).toEpochMilli()));
    }
  }

  /** Returns the region's stored diagnostic results and logs, without contacting the site. */
  public RegionLogsJson of(RegionId region, Instant now) {
    Instant requestedAt = requests.getOrDefault(region, Instant.EPOCH);
    List<AgentLogJson> results =
        diagnoses.getOrDefault(region, List.of()).stream()
            .map(diagnosis -> json(diagnosis, requestedAt, now))
            .toList();
    long answerCount = results.stream().filter(AgentLogJson::answered).count();
    boolean isWaiting =
        requestedAt.plus(RESPONSE_TIMEOUT).isAfter(now)
            && answerCount < Math.min(MAX_AGENTS, agents.aliveIn(region, now).size());
    return new RegionLogsJson(region, isWaiting, results);
  }

  /** Returns the time zone in the region's newest diagnosis, also while the site is offline. */
  public Optional<String> zone(RegionId region) {
    return diagnoses.getOrDefault(region, List.of()).stream()
        .findFirst()
        .flatMap(newest -> newest.report().zone());
  }

  private AgentLogJson json(ReceivedDiagnosis received, Instant requestedAt, Instant now) {
    SiteDiagnosed report = received.report();
    return new AgentLogJson(
        report.agentId(),
        agents.isAlive(new QualifiedAgentId(report.region(), report.agentId()), now),
        report.request() != 0 && report.request() == requestedAt.toEpochMilli(),
        received.at(),
        report.checks().stream()
            .map(check -> CheckJson.of(check, UntrustedText::inQuotes))
            .toList(),
        report.absences().stream().map(offline -> json(offline, report.region())).toList(),
        report.log().stream().map(UntrustedText::inQuotes).toList());
  }

  private static AbsenceJson json(OfflinePeriod offline, RegionId region) {
    String detail = offline.detail().map(text -> "; " + text.attributedTo(region)).orElse("");
    return new AbsenceJson(
        offline.cause(), offline.from(), offline.until(), offline.cause().description() + detail);
  }

  /**
   * Loads the saved diagnoses from the directory, and saves changes there periodically until the
   * returned handle is closed. Call it after the journal is read, so that removed regions are
   * known, and before the first agent message, whose diagnosis it would overwrite.
   */
  public AutoCloseable persistIn(Path directory, Scheduler scheduler) throws IOException {
    for (Path file : Directories.list(directory)) {
      // Ignore a damaged file, because the site's next report replaces it.
      StateFile.shared(file, RegionDiagnoses.class)
          .readOrEmpty()
          .filter(saved -> !agents.isRemoved(saved.region()))
          .ifPresent(saved -> diagnoses.put(saved.region(), saved.agents()));
    }
    Worker saveWorker = scheduler.worker("diagnoses");
    saveWorker.repeat(SAVE_INTERVAL, SAVE_INTERVAL, () -> save(directory));
    return () -> {
      saveWorker.close();
      save(directory);
    };
  }

  /**
   * Saves the diagnoses that have changed, one file per region, and deletes the files of removed
   * regions.
   */
  private synchronized void save(Path directory) {
    for (RegionId region : List.copyOf(unsaved)) {
      unsaved.remove(region);
      Path file = directory.resolve(region + ".json");
      List<ReceivedDiagnosis> results = diagnoses.get(region);
      try {
        if (results == null) {
          Files.deleteIfExists(file);
        } else {
          StateFile.shared(file, RegionDiagnoses.class).write(new RegionDiagnoses(region, results));
        }
      } catch (IOException e) {
        unsaved.add(region);
      }
    }
  }
}
