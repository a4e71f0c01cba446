package io.sealift.agent;

import io.sealift.agent.kms.vault.VaultSettings;
import io.sealift.agent.store.s3.BucketSettings;
import io.sealift.doctor.Checklist;
import io.sealift.doctor.MachineChecks;
import io.sealift.doctor.NetworkChecks;
import io.sealift.doctor.Redaction;
import io.sealift.file.Directories;
import io.sealift.network.Proxies;
import io.sealift.protocol.CheckResult;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The checks that follow from an agent's settings. The doctor and the agent itself run them. */
public record AgentChecks(RegionAgentSettings settings) {
  /** Beside the audit log, which belongs to this machine alone, and outlives a lost store. */
  public Optional<Path> notesFile() {
    return settings
        .audit()
        .file()
        .map(file -> file.resolveSibling("notes-" + settings.agentId() + ".json"));
  }

  /** Starts the checks of disks and certificates. */
  public void startOnMachine(Checklist list) {
    Path store = settings.storeDirectory();
    list.start("disk", store, () -> MachineChecks.disk(store, settings.limits().storeReserve()));
    Stream.concat(Stream.of(settings.keys().directory()), notesFile().map(Directories::of).stream())
        .forEach(
            directory -> list.start("disk", directory, () -> MachineChecks.disk(directory, 0)));
    settings
        .kafka()
        .clientCertificate()
        .ifPresent(
            file ->
                list.start(
                    "certificate", file, () -> MachineChecks.certificate(file, Instant.now())));
  }

  /** Starts the checks of Kafka, and then of the agents that the site fetches from. */
  public void startOnNetwork(Checklist list, List<NetworkChecks.AgentAddress> sources) {
    list.startAll(
        "port",
        "the network of " + settings.region(),
        () -> {
          List<CheckResult> results = new ArrayList<>(NetworkChecks.kafka(settings.kafka()));
          boolean isCutOff = results.stream().anyMatch(CheckResult::hasFailed);
          for (NetworkChecks.AgentAddress source : sources) {
            results.addAll(
                isCutOff
                    ? List.of(CheckResult.notChecked("port", "the ports of " + source.region()))
                    : NetworkChecks.agent(source, Proxies.NONE));
          }
          return results;
        });
  }

  /** Judges the agent's own word about its store, its keys and the cluster. */
  public CheckResult ready(Optional<String> whyNot) {
    return whyNot
        .map(
            reason ->
                CheckResult.failed(
                    "ready",
                    "agent %s takes no work: %s".formatted(settings.agentId(), reason),
                    "fix this cause; the agent's service then continues by itself"))
        .orElseGet(
            () ->
                CheckResult.ok(
                    "ready",
                    "agent %s has its store, its keys and the cluster"
                        .formatted(settings.agentId())));
  }

  /** Must be repeated before each use, because tokens and credentials change. */
  public Redaction teach(Redaction redaction) {
    redaction.learn(System.getenv());
    redaction.learn(settings.kafka().admin());
    redaction.learn(settings.keys().passwordFile());
    settings.keys().command().ifPresent(redaction::learn);
    settings.keys().vault().map(VaultSettings::tokenFile).ifPresent(redaction::learn);
    settings.bucket().flatMap(BucketSettings::credentialsFile).ifPresent(redaction::learn);
    return redaction;
  }
}
