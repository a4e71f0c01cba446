package io.sealift.net.kafka;

import io.sealift.security.tls.SystemTrustProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each new connection of a Kafka client or broker the certificates that are in the files now.
 * Kafka itself reads them only at the start. Open connections continue unchanged. If the new files
 * cannot be used, the old certificates stay. Thread-safe.
 */
public final class ReloadingSslEngines implements SslEngineFactory {
  private static final Logger LOGGER = LoggerFactory.getLogger(ReloadingSslEngines.class);

  static {
    // Sets the default trust store, which is used for an external Kafka if the settings name no
    // certificate authorities.
    SystemTrustProvider.install();
  }

  private Map<String, Object> settings = Map.of();
  private SslEngineFactory delegate = new DefaultSslEngineFactory();
  private List<Long> loadedModificationTimes = List.of();

  @Override
  public synchronized void configure(Map<String, ?> configs) {
    settings = new HashMap<>(configs);
    load();
  }

  private void load() {
    loadedModificationTimes = modificationTimes();
    SslEngineFactory newDelegate = new DefaultSslEngineFactory();
    newDelegate.configure(settings);
    delegate = newDelegate;
  }

  private List<Long> modificationTimes() {
    return Stream.of(
            SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG)
        .map(name ->
            settings.get(name) instanceof String file ? Path.of(file).toFile().lastModified() : 0L)
        .toList();
  }

  private synchronized SslEngineFactory current() {
    if (!loadedModificationTimes.equals(modificationTimes())) {
      try {
        load();
      } catch (KafkaException e) {
        LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("certificate cannot be replaced");
      }
    }
    return delegate;
  }

  @Override
  public SSLEngine createClientSslEngine(String host, int port, String identification) {
    return current().createClientSslEngine(host, port, identification);
  }

  @Override
  public SSLEngine createServerSslEngine(String host, int port) {
    return current().createServerSslEngine(host, port);
  }

  @Override
  public boolean shouldBeRebuilt(Map<String, Object> nextConfigs) {
    return current().shouldBeRebuilt(nextConfigs);
  }

  @Override
  public Set<String> reconfigurableConfigs() {
    return current().reconfigurableConfigs();
  }

  @Override
  public KeyStore keystore() {
    return current().keystore();
  }

  @Override
  public KeyStore truststore() {
    return current().truststore();
  }

  @Override
  public synchronized void close() throws IOException {
    delegate.close();
  }
}
