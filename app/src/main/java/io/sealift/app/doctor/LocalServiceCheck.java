package io.sealift.app.doctor;

import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.client.report.ShellQuoting;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.HttpCall;
import io.sealift.net.http.HttpTarget;
import io.sealift.operations.doctor.NetworkChecks;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.Endpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks a role on this machine by probing its ports, which also works without systemd.
 *
 * @param file its settings, unless they are all in the environment
 */
record LocalServiceCheck(Role role, Optional<Path> file, List<NetworkPathProbe> probes) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  private static Endpoint localEndpoint(String bindHost, int port) {
    return Endpoint.of(bindHost.matches("0\\.0\\.0\\.0|\\[?::]?") ? "127.0.0.1" : bindHost, port);
  }

  /**
   * Returns the probe for a port. Empty for port 0, because the role then chooses a new port at
   * each start.
   */
  static Stream<NetworkPathProbe> probeFor(
      String bindHost, int port, PortKind kind, boolean hasTls) {
    return port == 0
        ? Stream.empty()
        : Stream.of(
            new NetworkPathProbe(
                localEndpoint(bindHost, port),
                kind,
                hasTls ? Optional.of(NetworkChecks.anyCertificate()) : Optional.empty()));
  }

  /** Sends an unauthenticated HTTP GET to a service on this machine, trusting any certificate. */
  static BufferedResponse get(String bindHost, int port, boolean hasTls, String path)
      throws IOException, InterruptedException {
    URI url = URI.create((hasTls ? "https://" : "http://") + localEndpoint(bindHost, port) + path);
    try (HttpCall call =
        new HttpCall(
            "GET",
            url,
            Map.of(),
            HttpTarget.of(url, Optional.of(NetworkChecks.anyCertificate()), ProxySettings.NONE),
            TIMEOUT)) {
      return call.send(new byte[0], MAX_RESPONSE_BYTES);
    }
  }

  /**
   * Checks that the role runs and responds at its ports.
   *
   * @param failure the error that the role's last process recorded when it ended
   */
  CheckResult check(Optional<String> failure) {
    boolean isUnit =
        SystemCommandRunner.hasSystemd()
            && file.equals(Optional.of(role.fileIn(MachineLayout.PACKAGE.settings())));
    Optional<CheckResult> unitFailure =
        isUnit
            ? SystemCommandRunner.checkUnit(role.service()).filter(CheckResult::hasFailed)
            : Optional.empty();
    boolean isClosed = false;
    for (NetworkPathProbe probe : probes) {
      // NOT_ADMITTED is healthy: the server runs, and rejects a probe without client certificate.
      Optional<NetworkPathFault> fault =
          probe
              .findFault()
              .filter(pathFault -> pathFault.cause() != NetworkPathFault.Cause.NOT_ADMITTED);
      if (fault
          .filter(pathFault -> pathFault.cause() != NetworkPathFault.Cause.REFUSED)
          .isPresent()) {
        return CheckResult.failed(
            "service",
            "%s does not answer at its port %s: %s"
                .formatted(role.service(), probe.server(), fault.get().finding()),
            "stop any other program on this port, and restart the service; to find it: ss -ltnp"
                + " sport = :"
                + probe.server().port());
      }
      isClosed |= fault.isPresent();
    }
    if (unitFailure.isPresent()) {
      return unitFailure.get();
    }
    if (isClosed) {
      return isUnit
          ? SystemCommandRunner.stoppedResult(role.service())
          : CheckResult.failed(
              "service",
              role.service()
                  + " does not listen"
                  + failure.map(reason -> "; it ended with: " + reason).orElse(""),
              "start it: sealift "
                  + role.command()
                  + file.map(path -> " --config " + ShellQuoting.quoted(path.toString()))
                      .orElse(""));
    }
    return probes.isEmpty()
        ? CheckResult.notChecked("service", role.service() + " has no fixed port")
        : CheckResult.ok(
            "service",
            role.service()
                + " answers at port "
                + probes.stream()
                    .map(probe -> String.valueOf(probe.server().port()))
                    .collect(Collectors.joining(" and ")));
  }
}
