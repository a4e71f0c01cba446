package io.sealift.app.doctor;

import io.sealift.agent.HeadOfficeConfig;
import io.sealift.agent.diagnosis.DiagnosticState;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.cli.help.VersionCommand;
import io.sealift.model.AgentId;
import io.sealift.net.dial.MachineAddresses;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.privilege.EffectiveUser;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the text of {@code doctor --report}. It includes no settings file verbatim, and secrets
 * are redacted from the whole text. Confined to one thread.
 */
final class BugReport {
  /**
   * Matches the names of string settings that are safe to show. Other string settings may contain
   * secrets, such as a password command.
   */
  private static final Pattern SHOWN_TEXTS = Pattern.compile(".*[.-](host|servers|id|region|url)");

  private final SecretRedactor redaction = new SecretRedactor();
  private final Map<String, List<String>> sections = new LinkedHashMap<>();

  SecretRedactor redaction() {
    return redaction;
  }

  /**
   * Registers the secrets in the settings for redaction. A malformed line counts too, because it
   * may be a pasted secret that an error message would repeat.
   */
  void learn(Properties settings) {
    redaction.learn(settings);
    settings.stringPropertyNames().stream()
        .filter(name -> !name.matches("[a-z0-9]+(\\.[a-z0-9-]+)+|regions"))
        .forEach(redaction::learn);
  }

  /** Adds a section that lists the settings, hiding values that may be secret. */
  void addSettings(String source, List<ConfigKey<?>> keys, ConfigValues values) {
    List<String> lines = new ArrayList<>();
    for (ConfigKey<?> key : keys) {
      boolean isShown =
          !(key.type().equals(ConfigType.TEXT) || key.equals(HeadOfficeConfig.PROXY))
              || SHOWN_TEXTS.matcher(key.name()).matches();
      values
          .find(key)
          .ifPresent(
              value -> lines.add(key.name() + " = " + (isShown ? value : SecretRedactor.HIDDEN)));
    }
    values.passThrough().keySet().stream()
        .sorted()
        .forEach(
            name ->
                lines.add(
                    KafkaSettings.CLIENT_KEYS.prefix() + name + " = " + SecretRedactor.HIDDEN));
    sections.put("Settings in " + source, lines);
  }

  void addNotes(AgentId agent, DiagnosticState notes) {
    sections.put(
        "Absences of " + agent,
        notes.absences().stream()
            .map(
                away ->
                    "%s to %s: %s%s"
                        .formatted(
                            away.from(),
                            away.until(),
                            away.cause().words(),
                            away.detail().map(text -> ": " + text.text()).orElse("")))
            .toList());
    sections.put("Log of " + agent, notes.log().stream().map(UntrustedText::text).toList());
  }

  /** Collects system information, and returns the whole report. */
  String text(
      List<String> checks, Map<String, String> environment, Optional<TrialClusterLayout> trial) {
    Map<String, List<String>> all = new LinkedHashMap<>();
    all.put(
        "Sealift " + VersionCommand.version(),
        List.of(
            "written at " + Instant.now(),
            "Java " + Runtime.version(),
            SystemCommandRunner.output("uname", "-srm"),
            SystemCommandRunner.output(
                "grep",
                "-hE",
                "^(PRETTY_NAME|MemTotal|MemAvailable)",
                "/etc/os-release",
                "/proc/meminfo"),
            SystemCommandRunner.output("getconf", "GNU_LIBC_VERSION"),
            Runtime.getRuntime().availableProcessors() + " processors",
            EffectiveUser.isRoot() ? "as root" : "not as root"));
    all.put("Checks", checks);
    all.put(
        "Variables that are set",
        environment.keySet().stream()
            .filter(name -> name.matches("(?i)(SEALIFT|AWS|SSL_CERT)_.*|.*_PROXY"))
            .sorted()
            .toList());
    all.put(
        "Addresses and routes",
        List.of(
            String.join(" ", MachineAddresses.list()),
            SystemCommandRunner.output("ip", "address"),
            SystemCommandRunner.output("ip", "route")));
    all.putAll(sections);
    trial.ifPresent(
        own ->
            all.put(
                "Log of the trial",
                List.of(
                    SystemCommandRunner.output(
                        "tail", "-n", "200", own.logs().resolve("sealift.log").toString()))));
    if (SystemCommandRunner.hasSystemd()) {
      all.put(
          "Units",
          List.of(
              SystemCommandRunner.output(
                  "systemctl", "list-units", "--all", "--plain", "--no-legend", "sealift*")));
      Stream.concat(
              Stream.of(Role.values()).map(Role::service),
              Stream.of("sealift-serve", "sealift-follow@*"))
          .forEach(
              unit ->
                  all.put(
                      "Log of " + unit,
                      List.of(
                          SystemCommandRunner.output(
                              "journalctl", "-q", "-o", "short-iso", "-n", "200", "-u", unit))));
    }
    StringBuilder text = new StringBuilder();
    all.forEach(
        (title, lines) ->
            text.append(
                redaction.redact(
                    "## %s%n%s%n%n".formatted(title, String.join("\n", lines).strip()))));
    return text.toString()
        .lines()
        .map(line -> TextSanitizer.printable(line.replace('\t', ' ')))
        .collect(Collectors.joining("\n"));
  }
}
