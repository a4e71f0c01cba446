package io.sealift.app.restore;

import io.sealift.app.broker.BrokerConfig;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.app.broker.KafkaAdminOptions;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.restore.part.BackupPartRestorer;
import io.sealift.app.run.KeyRingRestorer;
import io.sealift.blocks.transfer.NativeLibraries;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ShellQuoting;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.model.RegionId;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.security.authority.RoleCertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The roles that run on this machine.
 *
 * @param sites the sites on this machine: one for a normal installation, several for a trial
 *     cluster. They are restored first, because their settings say where the other parts belong
 * @param files the configuration files that the user has named. If both lists are empty, the
 *     settings come from environment variables, as in a container
 */
record LocalInstallation(
    List<SettingsRestorer> sites,
    Optional<TrialClusterLayout> trial,
    List<Path> files,
    Map<String, String> environment,
    KafkaAdminOptions options) {
  /** The variable with the directory of the certificate authority. */
  static final String AUTHORITY_VARIABLE =
      ConfigKey.variable(CertificateAuthoritySettings.DIRECTORY.name());

  /** Describes a trial cluster. Its roles ignore environment variables. */
  static LocalInstallation ofTrial(
      TrialClusterLayout trial, Collection<RegionId> regions, KafkaAdminOptions options) {
    List<SettingsRestorer> sites =
        regions.stream().map(region -> SettingsRestorer.of(trial, region)).toList();
    return new LocalInstallation(sites, Optional.of(trial), List.of(), Map.of(), options);
  }

  private boolean isPackage() {
    return sites.stream().anyMatch(restorer -> restorer.layout().isPackage());
  }

  /**
   * Makes this thread, and the broker that it may start, act as the Unix user that runs the Debian
   * package's services.
   */
  EffectiveUser.Scope actAsServices() throws IOException {
    if (!isPackage()) {
      return () -> {};
    }
    NativeLibraries.load();
    EmbeddedKafka.loadNativeCode();
    return MachineLayout.PACKAGE.handOverToServices();
  }

  /**
   * Returns the restorers of everything but the settings: the journal, the authority and key rings.
   */
  List<BackupPartRestorer> partRestorers() throws IOException, CommandFailure {
    List<BackupPartRestorer> restorers = new ArrayList<>();
    Optional<CoordinatorSettings> coordinator = coordinator();
    if (coordinator.isPresent()) {
      restorers.add(journalRestorer(coordinator.get()));
      List<Path> siteCertificateDirectories =
          sites.stream().map(restorer -> restorer.layout().certificates()).toList();
      coordinator
          .get()
          .authority()
          .map(CertificateAuthoritySettings::directory)
          .filter(directory -> !siteCertificateDirectories.contains(directory))
          .ifPresent(directory -> restorers.add(new CertificateAuthorityRestorer(directory)));
    } else if (isAuthorityOnly()) {
      restorers.add(
          new CertificateAuthorityRestorer(
              Path.of(environment.getOrDefault(AUTHORITY_VARIABLE, ""))));
    }
    for (Optional<Path> file : settingsSources(Role.AGENT)) {
      BackupPartRestorer keyRingRestorer = keyRingRestorer(file);
      if (!restorers.contains(keyRingRestorer)) {
        restorers.add(keyRingRestorer);
      }
    }
    return restorers;
  }

  /**
   * Whether the environment names an authority's directory, but no coordinator. Containers on a new
   * machine restore it first, because their brokers cannot start without certificates.
   */
  private boolean isAuthorityOnly() {
    return sites.isEmpty()
        && files.isEmpty()
        && environment.containsKey(AUTHORITY_VARIABLE)
        && !Role.COORDINATOR.isSetIn(environment);
  }

  private BackupPartRestorer journalRestorer(CoordinatorSettings coordinator)
      throws IOException, CommandFailure {
    return new JournalRestorer(
        new CoordinatorDataDirectory(coordinator.dataDirectory()),
        (short) coordinator.replicationFactor(),
        new RestoreKafkaConnector(
                coordinator.kafka(), readSettings(Role.KAFKA).map(BrokerConfig::of), trial, options)
            ::open);
  }

  /** Returns the settings of the first process with the role. */
  private Optional<ConfigValues> readSettings(Role role) throws IOException, CommandFailure {
    List<Optional<Path>> sources = settingsSources(role);
    try {
      return sources.isEmpty()
          ? Optional.empty()
          : Optional.of(role.settings(sources.get(0), environment));
    } catch (ConfigException e) {
      throw Role.usageError(sources.get(0), e);
    }
  }

  /**
   * Returns the settings file of each process that has this role. An empty element means a process
   * that is configured only by environment variables.
   */
  private List<Optional<Path>> settingsSources(Role role) throws IOException {
    if (sites.isEmpty() && files.isEmpty()) {
      return role.isSetIn(environment) ? List.of(Optional.empty()) : List.of();
    }
    List<Optional<Path>> sources = new ArrayList<>();
    List<Path> candidates = new ArrayList<>(files);
    for (SettingsRestorer restorer : sites) {
      candidates.addAll(Role.configuredIn(restorer.directory()).values());
    }
    for (Path file : candidates) {
      if (role.isSetIn(Role.read(file))) {
        sources.add(Optional.of(file));
      }
    }
    return sources;
  }

  private Optional<CoordinatorSettings> coordinator() throws IOException, CommandFailure {
    return readSettings(Role.COORDINATOR).map(CoordinatorSettings::of);
  }

  private BackupPartRestorer keyRingRestorer(Optional<Path> file) throws CommandFailure {
    try {
      return KeyRingRestorer.ofAgent(file, environment);
    } catch (ConfigException e) {
      throw Role.usageError(file, e);
    }
  }

  /**
   * Returns the shell commands that the user should run after a restore.
   *
   * @param program the name or path by which the user runs {@code sealift}
   * @param needsConfirmation whether the journal was restored, so that the user must confirm the
   *     restore
   */
  List<String> nextSteps(String program, boolean needsConfirmation)
      throws IOException, CommandFailure {
    String directory =
        trial.map(layout -> " --dir " + ShellQuoting.quoted(layout.root().toString())).orElse("");
    List<String> steps = new ArrayList<>();
    if (trial.isPresent()) {
      steps.add(program + " up" + directory);
      if (!needsConfirmation) {
        steps.add("# If it runs, and a region has no agent, stop it first.");
      }
    } else if (isPackage()) {
      steps.add(
          "systemctl enable --now "
              + Role.configuredIn(MachineLayout.PACKAGE.settings()).keySet().stream()
                  .map(Role::service)
                  .collect(Collectors.joining(" ")));

    } else {
      steps.add("# Start Kafka, the coordinators and the agents, if they do not run.");
    }
    Optional<CoordinatorSettings> coordinator = coordinator();
    if (needsConfirmation && coordinator.isPresent()) {
      String keyFile =
          ShellQuoting.quoted(
              new CoordinatorDataDirectory(coordinator.get().dataDirectory())
                  .administratorFile()
                  .toString());
      if (trial.isEmpty()) {
        steps.add("%s login %s <%s".formatted(program, loginArguments(coordinator.get()), keyFile));
      }
      steps.add(program + " confirm-restore" + directory);
      steps.add("# Until then, only the new access key in %s works.".formatted(keyFile));
    }
    return steps;
  }

  /** Returns the arguments of {@code sealift login}, with placeholders for unknown values. */
  private static String loginArguments(CoordinatorSettings coordinator) {
    Optional<String> authorities =
        coordinator
            .certificate()
            .map(certificateFiles ->
                certificateFiles.certificate().resolveSibling(RoleCertificateFiles.AUTHORITIES))
            .map(file -> Files.exists(file) ? file.toString() : RoleCertificateFiles.AUTHORITIES);
    String url =
        coordinator
            .authority()
            .flatMap(CertificateAuthoritySettings::joinUrl)
            .map(ShellQuoting::quoted)
            .orElse(
                (authorities.isPresent() ? "https://HOST:" : "http://127.0.0.1:")
                    + coordinator.port());
    return url + authorities.map(file -> " --ca " + ShellQuoting.quoted(file)).orElse("");
  }
}
