package io.sealift.net.kafka;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;

/** Checks and prepares the client properties for a login to Kafka with SASL. Thread-safe. */
final class SaslSettings {
  static final String EXAMPLE_LOGIN =
      "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"NAME\""
          + " password=\"SECRET\";";

  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
  private static final String ALLOWED_FILES = "org.apache.kafka.sasl.oauthbearer.allowed.files";

  /** Maps each property that names a source of tokens to the system property that must allow it. */
  private static final Map<String, String> ALLOW_LISTS =
      Map.of(
          SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL, ALLOWED_URLS,
          SaslConfigs.SASL_OAUTHBEARER_ASSERTION_FILE, ALLOWED_FILES,
          SaslConfigs.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_FILE, ALLOWED_FILES,
          SaslConfigs.SASL_OAUTHBEARER_ASSERTION_TEMPLATE_FILE, ALLOWED_FILES);

  private SaslSettings() {}

  /**
   * Whether Kafka can parse this value of {@code sasl.jaas.config}. Check that before a client is
   * created, because Kafka's error messages quote words of the value, which may be the password.
   */
  static boolean isValidLogin(String jaasConfig) {
    try {
      return JaasContext.loadClientContext(
              Map.of(SaslConfigs.SASL_JAAS_CONFIG, new Password(jaasConfig)))
          .configurationEntries()
          .get(0)
          .getLoginModuleName()
          .matches("(\\w+\\.)+\\w*LoginModule");
    } catch (IllegalArgumentException | KafkaException e) {
      return false;
    }
  }

  /**
   * Lets Kafka's OAUTHBEARER login use the token endpoint and the files that the properties name.
   * Kafka demands that they also stand in a system property, to protect services that take client
   * properties from their users. Here, only the operator can set them.
   */
  static synchronized void allowTokenSources(Map<String, String> properties) {
    ALLOW_LISTS.forEach((property, allowList) -> {
      if (properties.containsKey(property)) {
        Set<String> allowed =
            new TreeSet<>(List.of(System.getProperty(allowList, "").split(",", -1)));
        allowed.remove("");
        allowed.add(properties.getOrDefault(property, "").strip());
        System.setProperty(allowList, String.join(",", allowed));
      }
    });
  }
}
