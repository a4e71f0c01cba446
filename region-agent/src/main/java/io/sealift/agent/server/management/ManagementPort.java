package io.sealift.agent.server.management;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.server.BlockingFutures;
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
    InetAddress resolve() throws UnknownHostException;
  }

  private final Function<Optional<TlsCertificate>, ManagementServer> serverFactory;
  private final AddressResolver addressResolver;
  private final Optional<CertificateMonitor> certificateMonitor;
  private final int port;
  private Optional<TlsCertificate> currentCertificate;
  private InetAddress address;
  private ManagementServer server;

  /**
   * Opens the port.
   *
   * @param serverFactory creates a server with this certificate, which does not listen yet
   * @param port 0 for any free port
   * @param certificate enables TLS; its files are watched for changes
   * @throws UncheckedIOException if the address does not exist, or the certificate cannot be used
   */
  public ManagementPort(
      Function<Optional<TlsCertificate>, ManagementServer> serverFactory,
      AddressResolver addressResolver,
      int port,
      Optional<CertificateFiles> certificate,
      InstantSource clock,
      MeterRegistry meters) {
    this.serverFactory = serverFactory;
    this.addressResolver = addressResolver;
    this.currentCertificate = certificate.map(ManagementPort::load);
    this.address = initialAddress(addressResolver);
    this.server = serverFactory.apply(currentCertificate);
    this.port = BlockingFutures.await(server.listen(address, port), "open the management port");
    this.certificateMonitor =
        certificate.map(files ->
            CertificateMonitor.start(
                files, currentCertificate.orElseThrow(), clock, this::updateCertificate));
    certificateMonitor.ifPresent(monitor ->
        CertificateGauges.register(meters, "agent-management", clock, monitor::expiresAt));
  }

  private static TlsCertificate load(CertificateFiles files) {
    try {
      return files.load(CertificateFiles.IGNORE_EXPIRY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static InetAddress initialAddress(AddressResolver addressResolver) {
    try {
      return addressResolver.resolve();
    } catch (UnknownHostException e) {
      throw new UncheckedIOException("cannot open the management port: " + e.getMessage(), e);
    }
  }

  /** The port, which stays the same when the address changes. */
  public int port() {
    return port;
  }

  private synchronized void updateCertificate(TlsCertificate newCertificate) {
    BlockingFutures.await(server.updateCertificate(newCertificate), "show a new certificate");
    currentCertificate = Optional.of(newCertificate);
  }

  /**
   * Rebinds the server if this machine's address has changed, as can happen when a container
   * reconnects to its network. Does nothing while the machine has no address.
   */
  public synchronized void rebindIfMoved() {
    try {
      InetAddress newAddress = addressResolver.resolve();
      if (!newAddress.equals(address)) {
        rebind(newAddress);
      }
    } catch (UnknownHostException e) {
      LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("management port has no address");
    } catch (IllegalStateException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("management port cannot move");
    }
  }

  private void rebind(InetAddress newAddress) {
    ManagementServer newServer = serverFactory.apply(currentCertificate);
    BlockingFutures.await(newServer.listen(newAddress, port), "move the management port");
    ManagementServer oldServer = server;
    server = newServer;
    address = newAddress;
    LOGGER
        .atInfo()
        .addKeyValue("address", newAddress.getHostAddress())
        .log("management port moved");
    BlockingFutures.await(oldServer.close(), "close the management port");
  }

  @Override
  public void close() {
    certificateMonitor.ifPresent(CertificateMonitor::close);
    synchronized (this) {
      BlockingFutures.await(server.close(), "close the management port");
    }
  }
}
