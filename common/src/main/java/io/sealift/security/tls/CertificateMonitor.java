package io.sealift.security.tls;

import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a certificate file and its key file, and reports a new certificate. While the two files
 * do not match, for example because only one has been replaced yet, the old certificate stays in
 * use. Checks every ten seconds, on a separate thread.
 */
public final class CertificateMonitor implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(CertificateMonitor.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  private final CertificateFiles files;
  private final InstantSource clock;
  private final Consumer<TlsCertificate> onReplaced;
  private final Worker worker = SystemRuntime.INSTANCE.worker("certificate-monitor");
  private volatile TlsCertificate current;
  private volatile String problem = "";

  CertificateMonitor(
      CertificateFiles files,
      TlsCertificate current,
      InstantSource clock,
      Consumer<TlsCertificate> onReplaced) {
    this.files = files;
    this.current = current;
    this.clock = clock;
    this.onReplaced = onReplaced;
  }

  /**
   * Starts the checks.
   *
   * @param current the certificate in use
   * @param onReplaced receives the new certificate, on the thread of this monitor
   */
  public static CertificateMonitor start(
      CertificateFiles files,
      TlsCertificate current,
      InstantSource clock,
      Consumer<TlsCertificate> onReplaced) {
    CertificateMonitor monitor = new CertificateMonitor(files, current, clock, onReplaced);
    monitor.worker.repeat(CHECK_INTERVAL, CHECK_INTERVAL, monitor::reload);
    return monitor;
  }

  /**
   * Starts to monitor the files, and uses {@code fallback} until they contain a usable certificate.
   */
  public static CertificateMonitor startWithFallback(
      TlsCertificate fallback, CertificateFiles files, InstantSource clock) {
    CertificateMonitor monitor = start(files, fallback, clock, replaced -> {});
    monitor.reload();
    return monitor;
  }

  public TlsCertificate current() {
    return current;
  }

  /**
   * Returns why the certificate or key file was unusable at the last check, or empty if both were
   * valid.
   */
  public Optional<String> problem() {
    String reason = problem;
    return reason.isEmpty() ? Optional.empty() : Optional.of(reason);
  }

  public Instant expiresAt() {
    return current.expiresAt();
  }

  // Catches RuntimeException, so that a failing onReplaced callback does not stop the monitor.
  @SuppressWarnings("checkstyle:IllegalCatch")
  void reload() {
    try {
      TlsCertificate loaded = files.load(clock.instant());
      problem = "";
      if (!loaded.chain().equals(current.chain())) {
        onReplaced.accept(loaded);
        current = loaded;
        LOGGER
            .atInfo()
            .addKeyValue("file", files.certificate())
            .addKeyValue("expiresAt", loaded.expiresAt())
            .log("certificate replaced");
      }
    } catch (IOException | RuntimeException e) {
      recordProblem(String.valueOf(e.getMessage()));
    }
  }

  // Log each problem once, not every ten seconds.
  private void recordProblem(String reason) {
    if (!reason.equals(problem)) {
      problem = reason;
      LOGGER.atWarn().addKeyValue("reason", reason).log("certificate cannot be replaced");
    }
  }

  @Override
  public void close() {
    worker.close();
  }
}
