package io.sealift.system.harness;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.report.CommandFailure;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelCredentials;
import io.sealift.runtime.config.Loopback;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.system.process.SavedBackup;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A cluster of {@code sealift server init} and {@code sealift join}, with a directory for each
 * machine.
 */
public final class JoinedSites extends ProcessCluster {
  public static final String SERVER = "north";

  private final int apiPort = FreePortFinder.any();
  private final int kafkaPort = FreePortFinder.any();
  private final String host;
  private final String recoveryKey;

  /** Writes the server's settings, and starts nothing. */
  public JoinedSites(Path work, String host, String certificateLifetime) throws IOException {
    super(work, work, SealiftProcess.READY);
    this.host = host;
    this.recoveryKey =
        run(on(
                SERVER,
                "server init --host %s --region north --set coordinator.metrics-port=0 --set coordinator.port=%d --set broker.port=%d --set authority.certificate-lifetime=%s"
                    .formatted(host, apiPort, kafkaPort, certificateLifetime)))
            .path("recoveryKey")
            .asText();
    if (!Loopback.isLoopback(host)) {
      // The test's firewall decides which ports other machines reach.
      configureServer("broker.bind-host=0.0.0.0", "agent.bind-host=0.0.0.0");
    }
  }

  /** Repeats {@code server init} with settings such as {@code NAME=VALUE}. Restarts nothing. */
  public void configureServer(String... settings) {
    run(
        "server init --host %s --dir %s --set %s"
            .formatted(host, directory(SERVER), String.join(" --set ", settings))
            .split(" ", -1));
  }

  /** Returns the words of a set-up command for a machine, with free ports for its agent. */
  public String[] on(String machine, String command) {
    return "%s --dir %s --set agent.block-port=0 --set agent.control-port=0 --set agent.management-port=0"
        .formatted(command.replaceFirst("^sealift ", ""), directory(machine))
        .split(" ", -1);
  }

  public Path directory(String machine) {
    return directory.resolve(machine);
  }

  @Override
  public Map<String, String> environment() {
    return Map.of("XDG_CONFIG_HOME", directory.resolve("config").toString());
  }

  public ClientSettings login() throws IOException, InterruptedException, CommandFailure {
    return new ClusterFinder(environment()).find(Optional.empty(), Optional.empty()).settings();
  }

  public SavedBackup backUp() throws IOException {
    return SavedBackup.create(terminal(), recoveryKey, directory);
  }

  /** Logs in with the key that a restored coordinator has written, and confirms the restore. */
  public void confirmRestore(String url) throws IOException {
    Path server = directory(SERVER);
    String key = Files.readString(server.resolve("coordinator/administrator.env"));
    String authority = server.resolve("tls/ca/ca.pem").toString();
    Terminal.runHere(environment(), key, "login", url, "--ca", authority).succeeded();
    run("confirm-restore", "--yes", "--enable", "all");
  }

  public int kafkaPort() {
    return kafkaPort;
  }

  /** Returns the command that {@code region add} prints. */
  public String add(String region) {
    return run("region", "add", region).path("command").asText();
  }

  /** Adds a region, and joins a machine of the same name. Does not start its agent. */
  public void join(String region) {
    run(on(region, add(region)));
  }

  /** Returns a client that opens tunnels with the certificate of a joined site. */
  public TunnelClient tunnelsOf(String region) {
    Path certificates = directory(region).resolve("tls/agent");
    return new TunnelClient(
        URI.create("https://%s:%d".formatted(host, apiPort)),
        new RoleCertificateFiles(certificates)::authorities,
        ProxySettings.NONE,
        TunnelCredentials.ofSite(certificates.resolve(RoleCertificateFiles.KEY_AND_CERTIFICATE)));
  }
}
