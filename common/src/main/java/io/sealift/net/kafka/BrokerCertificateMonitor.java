package io.sealift.net.kafka;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.net.dial.ServerCertificateProbe;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.runtime.telemetry.CertificateGauges;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks regularly when the certificates of the bootstrap servers expire, because brokers do not
 * warn about this. Runs on a background thread.
 */
public final class BrokerCertificateMonitor implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(BrokerCertificateMonitor.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * The time between checks: a quarter of the shortest certificate lifetime, so that a renewal is
   * seen before it is overdue.
   */
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  private final KafkaSettings settings;
  private final MeterRegistry meters;
  private final InstantSource clock;
  // The last certificate of each broker. It is kept while the broker does not respond.
  private final Map<String, X509Certificate> lastCertificates = new ConcurrentHashMap<>();
  private final Worker worker = SystemRuntime.INSTANCE.worker("broker-certificates");

  private BrokerCertificateMonitor(
      KafkaSettings settings, MeterRegistry meters, InstantSource clock) {
    this.settings = settings;
    this.meters = meters;
    this.clock = clock;
  }

  /**
   * Starts to monitor the brokers' certificates, if Kafka's clients use TLS. The expiry gauge is
   * registered after the first successful check.
   */
  public static BrokerCertificateMonitor start(
      KafkaSettings settings, MeterRegistry meters, InstantSource clock) {
    BrokerCertificateMonitor monitor = new BrokerCertificateMonitor(settings, meters, clock);
    if (settings.hasTls()) {
      monitor.worker.repeat(Duration.ZERO, INTERVAL, monitor::refresh);
    }
    return monitor;
  }

  private void refresh() {
    boolean isFirstCheck = lastCertificates.isEmpty();
    for (String server : settings.bootstrapServers().split(",", -1)) {
      try {
        lastCertificates.put("Kafka at " + server.strip(), fetchCertificate(settings, server));
      } catch (IOException | IllegalArgumentException e) {
        LOGGER
            .atDebug()
            .addKeyValue("address", server)
            .addKeyValue("reason", e.getMessage())
            .log("cannot see a broker's certificate");
      }
    }
    if (isFirstCheck && !lastCertificates.isEmpty()) {
      CertificateGauges.register(
          meters,
          "kafka-broker",
          clock,
          () ->
              Collections.min(
                  lastCertificates.values().stream().map(CertificateExpiry::of).toList()));
    }
  }

  /** Returns the last TLS certificate that each broker presented, keyed by "Kafka at HOST:PORT". */
  public Map<String, X509Certificate> certificates() {
    return Map.copyOf(lastCertificates);
  }

  private static X509Certificate fetchCertificate(KafkaSettings settings, String server)
      throws IOException {
    Endpoint address = Endpoint.of(Utils.getHost(server.strip()), Utils.getPort(server.strip()));
    return ServerCertificateProbe.of(address, loadClientCertificate(settings), TIMEOUT);
  }

  // Loads this client's certificate. Without it, brokers that require a client certificate would
  // log a failure for each check.
  private static Optional<TlsCertificate> loadClientCertificate(KafkaSettings settings)
      throws IOException {
    Optional<Path> file = settings.clientCertificate();
    return file.isEmpty()
        ? Optional.empty()
        : Optional.of(new TlsCertificate(Pem.certificates(file.get()), Pem.privateKey(file.get())));
  }

  @Override
  public void close() {
    worker.close();
  }
}
