package io.sealift.agent.config;

import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.kms.vault.VaultSettings;
import io.sealift.net.dial.Urls;
import io.sealift.net.dial.WebUrl;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The settings that protect a region's key ring. */
public final class KeyRingConfig {

  private static final String NAME_REGEX = "\\w[\\w.-]*";

  private static final ConfigKey<URI> VAULT_URL =
      ConfigKey.optional(
          "keys.vault.url",
          new ConfigType<>("URL", KeyRingConfig::parseUrl),
          "Address of Vault. With it, Vault protects the key ring and each new data key. This"
              + " cannot be undone.");
  private static final ConfigKey<String> VAULT_KEY =
      ConfigKey.optional(
          "keys.vault.key",
          matching("MOUNT/NAME", NAME_REGEX + "(/" + NAME_REGEX + ")+"),
          "The region's key in Vault's transit engine, as transit/south.");
  private static final ConfigKey<Path> VAULT_TOKEN_FILE =
      ConfigKey.optional(
          "keys.vault.token.file",
          ConfigType.PATH,
          "File with the token for Vault. It is read for each call.");
  private static final ConfigKey<Path> VAULT_CA =
      ConfigKey.optional(
          "keys.vault.ca",
          ConfigType.PATH,
          "Authorities of Vault's certificate, in PEM. Default: those of the machine.");
  private static final ConfigKey<String> VAULT_NAMESPACE =
      ConfigKey.optional(
          "keys.vault.namespace", matching("a name", "[\\w./-]+"), "Namespace in Vault.");
  private static final ConfigKey<Boolean> VAULT_CLEAR_TEXT =
      ConfigKey.withDefault(
          "keys.vault.clear-text",
          ConfigType.BOOLEAN,
          "false",
          "Allows http to a Vault on another machine. Anyone on that network can read the token.");
  private static final ConfigKey<Path> PASSWORD_FILE =
      ConfigKey.optional(
          "keys.password.file",
          ConfigType.PATH,
          "File with the key ring's password. It is created with the ring. Default: password in the"
              + " ring's directory.");
  private static final ConfigKey<String> PASSWORD_CREDENTIAL =
      ConfigKey.optional(
          "keys.password.credential",
          matching("a name", NAME_REGEX),
          "A systemd credential with the key ring's password, in place of the file.");
  private static final ConfigKey<String> PASSWORD_COMMAND =
      ConfigKey.optional(
          "keys.password.command",
          ConfigType.TEXT,
          "A shell command that prints the key ring's password, in place of the file.");

  public static final List<ConfigKey<?>> KEYS =
      List.of(
          VAULT_URL,
          VAULT_KEY,
          VAULT_TOKEN_FILE,
          VAULT_CA,
          VAULT_NAMESPACE,
          VAULT_CLEAR_TEXT,
          PASSWORD_FILE,
          PASSWORD_CREDENTIAL,
          PASSWORD_COMMAND);

  private KeyRingConfig() {}

  public static List<String> problems(ConfigValues values) {
    List<String> problems = new ArrayList<>();
    boolean usesVault = values.isSet(VAULT_URL);
    for (ConfigKey<?> key : List.of(VAULT_KEY, VAULT_TOKEN_FILE)) {
      if (usesVault && !values.isSet(key)) {
        problems.add("%s: is required with %s".formatted(key.name(), VAULT_URL.name()));
      }
    }
    for (ConfigKey<?> key :
        List.of(VAULT_KEY, VAULT_TOKEN_FILE, VAULT_CA, VAULT_NAMESPACE, VAULT_CLEAR_TEXT)) {
      if (!usesVault && values.isSet(key)) {
        problems.add("%s: needs %s".formatted(key.name(), VAULT_URL.name()));
      }
    }
    if (!values.find(VAULT_CLEAR_TEXT).orElse(true)
        && values.find(VAULT_URL).filter(url -> !Urls.isConfidential(url)).isPresent()) {
      problems.add(
          "%s: would send the token unencrypted; use https, or set %s = true"
              .formatted(VAULT_URL.name(), VAULT_CLEAR_TEXT.name()));
    }
    if (values.find(PASSWORD_CREDENTIAL).isPresent() && values.find(PASSWORD_COMMAND).isPresent()) {
      problems.add(
          "%s: cannot be set together with %s"
              .formatted(PASSWORD_COMMAND.name(), PASSWORD_CREDENTIAL.name()));
    }
    return problems;
  }

  /**
   * Returns the settings of the key ring in this directory. The values must have no {@link
   * #problems}.
   */
  public static KeyRingSettings of(Path directory, ConfigValues values) {
    return new KeyRingSettings(
        directory,
        values.find(PASSWORD_FILE).orElse(KeyRingSettings.in(directory).passwordFile()),
        values.find(PASSWORD_CREDENTIAL),
        values.find(PASSWORD_COMMAND),
        values
            .find(VAULT_URL)
            .map(url ->
                new VaultSettings(
                    url,
                    values.get(VAULT_KEY),
                    values.get(VAULT_TOKEN_FILE),
                    values.find(VAULT_CA),
                    values.find(VAULT_NAMESPACE))));
  }

  private static ConfigType<String> matching(String expectedFormat, String pattern) {
    return new ConfigType<>(
        expectedFormat,
        text -> {
          if (!text.matches(pattern)) {
            throw new IllegalArgumentException("must be " + expectedFormat);
          }
          return text;
        });
  }

  private static URI parseUrl(String text) {
    try {
      return WebUrl.parse(text.replaceFirst("/+$", "")).plainUri();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("must be like https://vault.example:8200", e);
    }
  }
}
