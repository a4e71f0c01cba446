package io.sealift.agent.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.runtime.telemetry.CertificateGauges;
import io.sealift.security.tls.CertificateFiles;
import io.sealift.security.tls.CertificateMonitor;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the server for metrics and health checks, and updates it when its certificate files or this
 * machine's address change. Thread-safe.
 */
public final class ManagementPort implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(ManagementPort.class);

  /** Finds the address to listen on. */
  @FunctionalInterface
  public interface AddressResolver {
    /**
     * Returns this machine's current address. May wait for the name service.
     *
     * @throws UnknownHostException if this machine has no such address
     */
    InetAddress find() throws UnknownHostException;
  }

  private final Function<Optional<TlsCertificate>, ManagementServer> servers;
  private final AddressResolver wanted;
  private final Optional<CertificateMonitor> watch;
  private final int port;
  private Optional<TlsCertificate> shown;
  private InetAddress address;
  private ManagementServer server;

  /**
   * Opens the port.
   *
   * @param servers creates a server with this certificate, which does not listen yet
   * @param port 0 for any free port
   * @param certificate enables TLS; its files are watched for changes
   * @throws UncheckedIOException if the address does not exist, or the certificate cannot be used
   */
  public ManagementPort(
      Function<Optional<TlsCertificate>, ManagementServer> servers,
      AddressResolver wanted,
      int port,
      Optional<CertificateFiles> certificate,
      InstantSource clock,
      MeterRegistry meters) {
    this.servers = servers;
    this.wanted = wanted;
    this.shown = certificate.map(ManagementPort::load);
    this.address = first(wanted);
    this.server = servers.apply(shown);
    this.port = BlockingFutures.await(server.listen(address, port), "open the management port");
    this.watch =
        certificate.map(
            files -> CertificateMonitor.start(files, shown.orElseThrow(), clock, this::show));
    watch.ifPresent(
        each -> CertificateGauges.register(meters, "agent-management", clock, each::expiresAt));
  }

  private static TlsCertificate load(CertificateFiles files) {
    try {
      return files.load(CertificateFiles.IGNORE_EXPIRY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static InetAddress first(AddressResolver wanted) {
    try {
      return wanted.find();
    } catch (UnknownHostException e) {
      throw new UncheckedIOException("cannot open the management port: " + e.getMessage(), e);
    }
  }

  /** The port, which stays the same when the address changes. */
  public int port() {
    return port;
  }

  private synchronized void show(TlsCertificate next) {
    BlockingFutures.await(server.updateCertificate(next), "show a new certificate");
    shown = Optional.of(next);
  }

  /**
   * Rebinds the server if this machine's address has changed, as can happen when a container
   * reconnects to its network. Does nothing while the machine has no address.
   */
  public synchronized void rebindIfMoved() {
    try {
      InetAddress now = wanted.find();
      if (!now.equals(address)) {
        move(now);
      }
    } catch (UnknownHostException e) {
      LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("management port has no address");
    } catch (IllegalStateException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("management port cannot move");
    }
  }

  private void move(InetAddress now) {
    ManagementServer next = servers.apply(shown);
    BlockingFutures.await(next.listen(now, port), "move the management port");
    ManagementServer old = server;
    server = next;
    address = now;
    LOGGER.atInfo().addKeyValue("address", now.getHostAddress()).log("management port moved");
    BlockingFutures.await(old.close(), "close the management port");
  }

  @Override
  public void close() {
    watch.ifPresent(CertificateMonitor::close);
    synchronized (this) {
      BlockingFutures.await(server.close(), "close the management port");
    }
  }
}
