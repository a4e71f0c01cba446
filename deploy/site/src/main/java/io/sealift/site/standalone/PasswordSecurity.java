package io.sealift.site.standalone;

import io.sealift.file.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * Makes a broker accept only clients that know a password. Other users of the machine can connect,
 * too, or can listen on the port while the broker is stopped. SCRAM does not reveal the password to
 * them.
 */
public final class PasswordSecurity implements BrokerSecurity {
  private static final String USER = "sealift";
  private static final String MECHANISM = "SCRAM-SHA-256";
  private static final int PASSWORD_BYTES = 24;

  private final String password;

  private PasswordSecurity(String password) {
    this.password = password;
  }

  /**
   * Reads the password from this file. If the file does not exist, creates it with a new password.
   */
  public static PasswordSecurity of(Path file) throws IOException {
    if (!Files.exists(file)) {
      AtomicFile.createPrivate(file, randomPassword());
    }
    String password = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    if (!password.matches("[A-Za-z0-9_-]{%d}".formatted(PASSWORD_BYTES / 3 * 4))) {
      throw new IOException(
          "%s is damaged: write the password from the cluster's kafka.properties into it"
              .formatted(file));
    }
    return new PasswordSecurity(password);
  }

  private static String randomPassword() {
    byte[] bytes = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Returns the properties that clients need in addition. */
  public Map<String, String> clientProperties() {
    return Map.of(
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        MECHANISM,
        "sasl.jaas.config",
        login(ScramLoginModule.class, password));
  }

  @Override
  public List<String> credentials() {
    return List.of("%s=[name=%s,password=%s]".formatted(MECHANISM, USER, password));
  }

  /**
   * The controller has no users when it starts. So it shares a separate password with its broker.
   */
  @Override
  public Map<String, String> settings(Map<String, String> clear) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String listeners : new String[] {"listeners", "advertised.listeners"}) {
      settings.put(
          listeners, clear.getOrDefault(listeners, "").replace("PLAINTEXT:", "SASL_PLAINTEXT:"));
    }
    settings.put(
        "listener.security.protocol.map",
        "SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
    settings.put("inter.broker.listener.name", "SASL_PLAINTEXT");
    settings.put("sasl.mechanism.inter.broker.protocol", MECHANISM);
    settings.put("sasl.mechanism.controller.protocol", "PLAIN");
    settings.put("listener.name.sasl_plaintext.sasl.enabled.mechanisms", MECHANISM);
    settings.put(
        "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config",
        login(ScramLoginModule.class, password));
    settings.put("listener.name.controller.sasl.enabled.mechanisms", "PLAIN");
    String ownPassword = randomPassword();
    settings.put(
        "listener.name.controller.plain.sasl.jaas.config",
        login(PlainLoginModule.class, ownPassword)
            .replace(";", " user_%s=\"%s\";".formatted(USER, ownPassword)));
    return settings;
  }

  private static String login(Class<?> module, String password) {
    return "%s required username=\"%s\" password=\"%s\";"
        .formatted(module.getName(), USER, password);
  }
}
