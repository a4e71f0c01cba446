package io.sealift.agent.monitor;

import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.diagnosis.MachineProbes;
import io.sealift.agent.kms.vault.VaultSettings;
import io.sealift.agent.store.s3.BucketSettings;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.MachineChecks;
import io.sealift.operations.doctor.NetworkChecks;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.protocol.message.CheckResult;
import io.sealift.runtime.file.Directories;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Health checks for an agent's configured disks, certificates and network. Both {@code sealift
 * doctor} and the agent itself run them.
 */
public record AgentHealthChecks(RegionAgentSettings settings) implements MachineProbes {
  /**
   * Returns the file for the agent's diagnostic state. It is next to the audit log, because that
   * directory belongs to this machine alone and survives the loss of the store.
   */
  public Optional<Path> stateFile() {
    return settings
        .audit()
        .file()
        .map(file -> file.resolveSibling("notes-" + settings.agentId() + ".json"));
  }

  /** The directories that the agent writes, with the bytes that must stay free in each. */
  public Map<Path, Long> directories() {
    Map<Path, Long> reserves = new LinkedHashMap<>();
    reserves.put(settings.storeDirectory(), settings.limits().storeReserve());
    reserves.putIfAbsent(settings.keys().directory(), 0L);
    stateFile().ifPresent(file -> reserves.putIfAbsent(Directories.parentOf(file), 0L));
    return reserves;
  }

  /**
   * Starts a disk check for each of the agent's {@link #directories}, and a check of its Kafka
   * client certificate. Used by the agent itself.
   */
  @Override
  public void startMachineChecks(CheckRunner checks, Instant now) {
    directories()
        .forEach((directory, reserve) ->
            checks.start("disk", directory, () -> MachineChecks.checkDisk(directory, reserve)));
    settings
        .kafka()
        .clientCertificate()
        .ifPresent(file ->
            checks.start("certificate", file, () -> MachineChecks.checkCertificate(file, now)));
  }

  /** Starts the checks of Kafka, and then of the agents that the site fetches from. */
  @Override
  public void startNetworkChecks(CheckRunner checks, List<NetworkChecks.AgentAddress> sources) {
    checks.startAll(
        "port",
        "the network of " + settings.region(),
        () -> {
          List<CheckResult> results =
              new ArrayList<>(
                  NetworkChecks.checkKafka(
                      settings.kafka(),
                      new KafkaRole.Agent(settings.region()),
                      List.of(),
                      (short) 1));
          boolean isCutOff = results.stream().anyMatch(CheckResult::hasFailed);
          for (NetworkChecks.AgentAddress source : sources) {
            results.addAll(
                isCutOff
                    ? List.of(CheckResult.notChecked("port", "the ports of " + source.region()))
                    : NetworkChecks.checkAgent(
                        source, source.dialers(settings.headOffice()), ProxySettings.NONE));
          }
          return results;
        });
  }

  /**
   * Turns the agent's readiness into a check result, which fails if {@code whyNotReady} has a
   * reason.
   */
  public CheckResult readiness(Optional<String> whyNotReady) {
    return whyNotReady
        .map(reason ->
            CheckResult.failed(
                "ready",
                "agent %s takes no work: %s".formatted(settings.agentId(), reason),
                "fix this cause; the agent's service then continues by itself"))
        .orElseGet(() ->
            CheckResult.ok(
                "ready",
                "agent %s has its store, its keys and the cluster".formatted(settings.agentId())));
  }

  /**
   * Adds the agent's secrets to the redactor, which removes them from diagnostic output. Call this
   * before each use of the redactor, because tokens and credentials change.
   */
  public SecretRedactor registerSecrets(SecretRedactor redactor) {
    redactor.register(System.getenv());
    redactor.register(settings.kafka().admin());
    redactor.register(settings.keys().passwordFile());
    settings.keys().command().ifPresent(redactor::register);
    settings.keys().vault().map(VaultSettings::tokenFile).ifPresent(redactor::register);
    settings.bucket().flatMap(BucketSettings::credentialsFile).ifPresent(redactor::register);
    return redactor;
  }
}
