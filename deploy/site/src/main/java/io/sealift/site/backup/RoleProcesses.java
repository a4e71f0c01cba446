package io.sealift.site.backup;

import io.sealift.authority.RoleCertificate;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ShellWord;
import io.sealift.config.ConfigException;
import io.sealift.config.ConfigReader;
import io.sealift.config.ConfigValues;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.account.CoordinatorFiles;
import io.sealift.coordinator.certificate.AuthoritySettings;
import io.sealift.site.backup.series.Part;
import io.sealift.site.init.KafkaOptions;
import io.sealift.site.run.KafkaCommand;
import io.sealift.site.run.KeyRingPart;
import io.sealift.site.setup.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Coordinators and agents that run as separate processes.
 *
 * @param settings present for the services of the package
 * @param files the configuration files that the user has named. Without both, the environment has
 *     the settings, as in a container
 */
record RoleProcesses(
    Optional<SettingsPart> settings,
    List<Path> files,
    Map<String, String> environment,
    KafkaOptions options)
    implements Installation {
  @Override
  public List<Part> parts() throws IOException, CommandFailure {
    List<Part> parts = new ArrayList<>();
    Optional<CoordinatorSettings> coordinator = coordinator();
    if (coordinator.isPresent()) {
      parts.add(journal(coordinator.get()));
      Optional<Path> saved = settings.map(part -> part.layout().certificates());
      coordinator
          .get()
          .authority()
          .map(AuthoritySettings::directory)
          .filter(directory -> !saved.equals(Optional.of(directory)))
          .ifPresent(directory -> parts.add(new AuthorityPart(directory)));
    }
    for (Optional<Path> file : sources(Role.AGENT)) {
      Part ring = keyRing(file);
      if (!parts.contains(ring)) {
        parts.add(ring);
      }
    }
    return parts;
  }

  private Part journal(CoordinatorSettings coordinator) throws IOException, CommandFailure {
    return new JournalPart(
        new CoordinatorFiles(coordinator.dataDirectory()),
        List.copyOf(coordinator.regions()),
        (short) coordinator.replicationFactor(),
        new ServiceKafka(coordinator.kafka(), broker(), options));
  }

  private Optional<ConfigValues> broker() throws IOException, CommandFailure {
    List<Optional<Path>> sources = sources(Role.KAFKA);
    try {
      return sources.isEmpty()
          ? Optional.empty()
          : Optional.of(ConfigReader.read(KafkaCommand.KEYS, sources.get(0), environment));
    } catch (ConfigException e) {
      throw invalid(sources.get(0), e);
    }
  }

  /** Returns the file of each process with the role; empty means only the environment. */
  private List<Optional<Path>> sources(Role role) throws IOException {
    if (settings.isEmpty() && files.isEmpty()) {
      return role.isSetIn(environment) ? List.of(Optional.empty()) : List.of();
    }
    List<Optional<Path>> found = new ArrayList<>();
    for (Path file :
        settings.isPresent() ? Role.configuredIn(settings.get().directory()).values() : files) {
      if (role.isSetIn(Role.read(file))) {
        found.add(Optional.of(file));
      }
    }
    return found;
  }

  private Optional<CoordinatorSettings> coordinator() throws IOException, CommandFailure {
    List<Optional<Path>> sources = sources(Role.COORDINATOR);
    try {
      return sources.isEmpty()
          ? Optional.empty()
          : Optional.of(
              CoordinatorSettings.of(CoordinatorSettings.read(sources.get(0), environment)));
    } catch (ConfigException e) {
      throw invalid(sources.get(0), e);
    }
  }

  private Part keyRing(Optional<Path> file) throws CommandFailure {
    try {
      return KeyRingPart.ofAgent(file, environment);
    } catch (ConfigException e) {
      throw invalid(file, e);
    }
  }

  private static CommandFailure invalid(Optional<Path> file, ConfigException cause) {
    String prefix = file.map(name -> name + ": ").orElse("");
    return new CommandFailure(
        ExitCode.USAGE,
        cause.problems().stream()
            .map(problem -> prefix + problem)
            .collect(Collectors.joining("\n")),
        cause);
  }

  @Override
  public List<String> nextSteps(String program, boolean confirm)
      throws IOException, CommandFailure {
    List<String> steps = new ArrayList<>();
    if (settings.isPresent() && settings.get().layout().isPackage()) {
      steps.add(
          "systemctl enable --now "
              + Role.configuredIn(settings.get().directory()).keySet().stream()
                  .map(Role::service)
                  .collect(Collectors.joining(" ")));
    } else {
      steps.add("# Start Kafka, the coordinators and the agents, if they do not run.");
    }
    Optional<CoordinatorSettings> coordinator = coordinator();
    if (confirm && coordinator.isPresent()) {
      String key =
          ShellWord.quoted(
              new CoordinatorFiles(coordinator.get().dataDirectory()).administrator().toString());
      steps.add("%s login %s <%s".formatted(program, loginArguments(coordinator.get()), key));
      steps.add(program + " confirm-restore");
      steps.add("# Until then, only the new access key in that file works.");
    }
    return steps;
  }

  /** Has placeholders only for values that the settings do not know. */
  private static String loginArguments(CoordinatorSettings coordinator) {
    Optional<String> authorities =
        coordinator
            .certificate()
            .map(own -> own.certificate().resolveSibling(RoleCertificate.AUTHORITIES))
            .map(file -> Files.exists(file) ? file.toString() : RoleCertificate.AUTHORITIES);
    String url =
        coordinator
            .authority()
            .flatMap(AuthoritySettings::joinUrl)
            .map(ShellWord::quoted)
            .orElse(
                "%s://HOST:%d"
                    .formatted(authorities.isPresent() ? "https" : "http", coordinator.port()));
    return url + authorities.map(file -> " --ca " + ShellWord.quoted(file)).orElse("");
  }
}
