package io.sealift.app.broker;

import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.ReloadingSslEngines;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/**
 * The broker settings that require a client certificate from the cluster's authority (mutual TLS),
 * and enforce Kafka's ACLs.
 *
 * @param keyStore the broker's key and certificate, in one PEM file
 * @param authorities the trusted certificates, in one PEM file
 */
public record BrokerTlsSettings(Path keyStore, Path authorities) {
  /**
   * Returns the TLS and authorization settings that override the broker's plaintext settings in
   * {@code plaintextSettings}.
   */
  Map<String, String> settings(Map<String, String> plaintextSettings) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String listeners : new String[] {"listeners", "advertised.listeners"}) {
      settings.put(
          listeners, plaintextSettings.getOrDefault(listeners, "").replace("PLAINTEXT:", "SSL:"));
    }
    settings.put("listener.security.protocol.map", "SSL:SSL,CONTROLLER:SSL");
    settings.put("inter.broker.listener.name", "SSL");
    settings.put("ssl.enabled.protocols", "TLSv1.3");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", keyStore.toString());
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", authorities.toString());
    settings.put("ssl.engine.factory.class", ReloadingSslEngines.class.getName());
    settings.put("ssl.client.auth", "required");
    // Skip host name verification for the controller: its loopback address need not be in the
    // certificate.
    settings.put("listener.name.controller.ssl.endpoint.identification.algorithm", "");
    settings.put("ssl.principal.mapping.rules", Principals.MAPPING_RULE);
    settings.put("authorizer.class.name", StandardAuthorizer.class.getName());
    settings.put(
        "super.users",
        "User:%s;User:%s"
            .formatted(Principals.broker(KafkaServerProperties.NODE_ID), Principals.ADMIN));
    return settings;
  }
}
