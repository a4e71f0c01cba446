package io.sealift.app.doctor;

import io.sealift.agent.config.HeadOfficeConfig;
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
  private static final Pattern SAFE_SETTING_NAMES =
      Pattern.compile(".*[.-](host|servers|id|region|url)");

  private final SecretRedactor redactor = new SecretRedactor();
  private final Map<String, List<String>> sections = new LinkedHashMap<>();

  SecretRedactor redactor() {
    return redactor;
  }

  /**
   * Registers the secrets in the settings for redaction. A malformed line counts too, because it
   * may be a pasted secret that an error message would repeat.
   */
  void registerSecrets(Properties settings) {
    redactor.register(settings);
    settings.stringPropertyNames().stream()
        .filter(name -> !name.matches("[a-z0-9]+(\\.[a-z0-9-]+)+|regions"))
        .forEach(redactor::register);
  }

  /** Adds a section that lists the settings, hiding values that may be secret. */
  void addSettings(String source, List<ConfigKey<?>> keys, ConfigValues values) {
    List<String> lines = new ArrayList<>();
    for (ConfigKey<?> key : keys) {
      boolean isShown =
          !(key.type().equals(ConfigType.TEXT) || key.equals(HeadOfficeConfig.PROXY))
              || SAFE_SETTING_NAMES.matcher(key.name()).matches();
      values
          .find(key)
          .ifPresent(
              value -> lines.add(key.name() + " = " + (isShown ? value : SecretRedactor.HIDDEN)));
    }
    values.passThrough().keySet().stream()
        .sorted()
        .forEach(name ->
            lines.add(KafkaSettings.CLIENT_KEYS.prefix() + name + " = " + SecretRedactor.HIDDEN));
    sections.put("Settings in " + source, lines);
  }

  void addDiagnostics(AgentId agent, DiagnosticState state) {
    sections.put(
        "Absences of " + agent,
        state.absences().stream()
            .map(absence ->
                "%s to %s: %s%s"
                    .formatted(
                        absence.from(),
                        absence.until(),
                        absence.cause().description(),
                        absence.detail().map(text -> ": " + text.text()).orElse("")))
            .toList());
    sections.put("Log of " + agent, state.log().stream().map(UntrustedText::text).toList());
  }

  /** Collects system information, and returns the whole report. */
  String text(
      List<String> checks, Map<String, String> environment, Optional<TrialClusterLayout> trial) {
    Map<String, List<String>> allSections = new LinkedHashMap<>();
    allSections.put(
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
    allSections.put("Checks", checks);
    allSections.put(
        "Variables that are set",
        environment.keySet().stream()
            .filter(name -> name.matches("(?i)(SEALIFT|AWS|SSL_CERT)_.*|.*_PROXY"))
            .sorted()
            .toList());
    allSections.put(
        "Addresses and routes",
        List.of(
            String.join(" ", MachineAddresses.list()),
            SystemCommandRunner.output("ip", "address"),
            SystemCommandRunner.output("ip", "route")));
    allSections.putAll(sections);
    trial.ifPresent(layout ->
        allSections.put(
            "Log of the trial",
            List.of(
                SystemCommandRunner.output(
                    "tail", "-n", "200", layout.logs().resolve("sealift.log").toString()))));
    if (SystemCommandRunner.hasSystemd()) {
      allSections.put(
          "Units",
          List.of(
              SystemCommandRunner.output(
                  "systemctl", "list-units", "--all", "--plain", "--no-legend", "sealift*")));
      Stream.concat(
              Stream.of(Role.values()).map(Role::service),
              Stream.of("sealift-serve", "sealift-follow@*"))
          .forEach(unit ->
              allSections.put(
                  "Log of " + unit,
                  List.of(
                      SystemCommandRunner.output(
                          "journalctl", "-q", "-o", "short-iso", "-n", "200", "-u", unit))));
    }
    StringBuilder text = new StringBuilder();
    allSections.forEach((title, lines) ->
        text.append(
            redactor.redact("## %s%n%s%n%n".formatted(title, String.join("\n", lines).strip()))));
    return text.toString()
        .lines()
        .map(line -> TextSanitizer.printable(line.replace('\t', ' ')))
        .collect(Collectors.joining("\n"));
  }
}
