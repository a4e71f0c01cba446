package io.sealift.app.doctor;

import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.RestFailure;
import io.sealift.client.site.KnownSitesCache;
import io.sealift.client.site.SiteClient;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.model.RegionId;
import io.sealift.net.dial.DialRoute;
import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.Urls;
import io.sealift.net.http.HttpTarget;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.NetworkChecks;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.SitesJson;
import io.sealift.protocol.api.SitesJson.SiteAgentJson;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.view.HostApi;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The {@code doctor} checks for one login: the API responds, accepts the access key, and the agents
 * of the key's regions are reachable.
 *
 * @param requiredRegion the region that this login must reach, if that is known
 */
record LoginChecks(
    ClientSettings settings, Map<String, String> environment, Optional<RegionId> requiredRegion) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The problems of Kafka and the coordinators, on which every user of the API depends. */
  private static final Set<String> CONTROL_PLANE_PROBLEMS =
      Set.of(
          ProblemCode.KAFKA_UNAVAILABLE.name(),
          ProblemCode.KAFKA_DISK_FULL.name(),
          ProblemCode.KAFKA_DEGRADED.name(),
          ProblemCode.COORDINATOR_NOT_READY.name(),
          ProblemCode.STANDBY_MISSING.name());

  List<CheckResult> run() throws IOException, InterruptedException {
    ApiClient client = new ApiClient(settings, TIMEOUT).withProxyOf(environment);
    Map<RegionId, List<SiteAgentJson>> sites = new TreeMap<>();
    new KnownSitesCache(client, environment)
        .cached()
        .ifPresent(
            cached -> cached.sites().forEach(site -> sites.put(site.region(), site.agents())));
    List<CheckResult> results = new ArrayList<>(checkApi(client));

    String keyLabel = "access key " + settings.accessKey().id();
    if (results.stream().anyMatch(CheckResult::hasFailed)) {
      results.add(CheckResult.notChecked("login", keyLabel));
    } else {
      try {
        SitesJson response = client.callWithin(TIMEOUT.multipliedBy(2), RegionApi.LIST_SITES);
        sites.clear();
        response.sites().forEach(site -> sites.put(site.region(), site.agents()));
        results.add(
            CheckResult.ok(
                "login",
                "%s works for account %s".formatted(keyLabel, response.session().accountId())));
        results.add(CheckResult.ok("clock", "is close enough to the API's for signed requests"));
        results.addAll(checkControlPlane(client));
      } catch (IOException e) {
        results.add(
            e instanceof RestFailure refusal && refusal.is(RefusalReason.OUT_OF_TIME)
                ? CheckResult.failed("clock", refusal.reason(), "timedatectl set-ntp true")
                : CheckResult.failed(
                    "login",
                    keyLabel + ": " + e.getMessage(),
                    "check the address and the key, or run: sealift login"));
      }
    }
    boolean hasFailed = results.stream().anyMatch(CheckResult::hasFailed);
    CheckRunner runner = new CheckRunner();
    requiredRegion.ifPresent(region -> sites.keySet().retainAll(Set.of(region)));
    sites.forEach((region, agents) ->
        agents.forEach(agent -> {
          boolean isHeadOffice =
              agent.tunnel() || agent.endpoint().host().equals(Urls.host(settings.endpoint()));
          boolean isNeeded = isHeadOffice ? !hasFailed : sites.size() == 1;
          runner.startAll(
              "port",
              region + " at " + agent.endpoint(),
              () -> {
                List<CheckResult> siteResults = checkSite(client, region, agent);
                return isNeeded ? siteResults : markNotCheckedIfUnreachable(siteResults);
              });
        }));
    results.addAll(runner.results());
    return results;
  }

  /** Reports outages and lost redundancy behind the API, which this machine cannot see itself. */
  private static List<CheckResult> checkControlPlane(ApiClient client)
      throws IOException, InterruptedException {
    return client.callWithin(TIMEOUT.multipliedBy(2), RegionApi.LIST_PROBLEMS).problems().stream()
        .filter(problem -> CONTROL_PLANE_PROBLEMS.contains(problem.code()))
        .map(problem ->
            CheckResult.failed(
                "cluster", problem.message(), problem.detail().orElse("run: sealift status")))
        .toList();
  }

  private List<CheckResult> checkApi(ApiClient client) throws IOException {
    HttpTarget target = client.httpTarget();
    Dialer dialer = target.dialer();
    DialRoute route;
    try (DialedConnection connection =
        target.tlsFactory().isPresent()
            ? dialer.openTls(target.tlsFactory().get(), TIMEOUT, TIMEOUT)
            : dialer.open(TIMEOUT)) {
      route = connection.route();
    } catch (IOException e) {
      try {
        if (client.tunnels().trySwitchToTunnel(target, e)) {
          return checkApi(client);
        }
      } catch (TunnelException noTunnel) {
        return List.of(NetworkChecks.proxyFailure("the API", noTunnel));
      }
      boolean hasProxy = !dialer.routes().get(0).isDirect();
      boolean lacksName = TlsErrorClassifier.hasWrongName(e);
      if ((TlsErrorClassifier.isUntrusted(e) || lacksName)
          && (hasProxy || !settings.hasAuthorities())) {
        return List.of(
            CheckResult.failed(
                "certificate",
                "this machine does not trust the certificate at "
                    + Urls.server(settings.endpoint()),
                (settings.certificates().isEmpty()
                        ? "name the cluster's ca.pem in SEALIFT_CA"
                        : "get a new login if the cluster has a new authority")
                    + "; behind a proxy with TLS inspection, add its authority to this machine's"
                    + " trust store"));
      }
      return hasProxy
          ? List.of(NetworkChecks.proxyFailure("the API", e))
          : NetworkChecks.diagnoseFailure(
                  "the API",
                  new NetworkPathProbe(dialer.endpoint(), PortKind.API, target.tlsFactory()),
                  e)
              .stream()
              .map(LoginChecks::withRouterHint)
              .toList();
    }
    // Skip the network checks behind a plain HTTP proxy, which offers no tunnel to probe. The next
    // API request tests that proxy.
    return target.forwardProxy().isPresent()
        ? List.of()
        : NetworkChecks.checkRoute(route, "the API", PortKind.API, target.tlsFactory());
  }

  /**
   * Extends the advice of a failed port check: inside the head office's LAN, the router may not
   * forward the public address (no hairpin NAT), so the user needs an entry in {@code /etc/hosts}.
   * Returns other results unchanged.
   */
  private static CheckResult withRouterHint(CheckResult result) {
    return result.hasFailed() && result.check().equals("port")
        ? CheckResult.failed(
            result.check(),
            result.text().text(),
            result.remedy().orElseThrow().text()
                + ". Behind a proxy, set HTTPS_PROXY. In the head office's own LAN, the router may"
                + " forward only from the outside: put the name with the LAN address into"
                + " /etc/hosts")
        : result;
  }

  private List<CheckResult> checkSite(ApiClient client, RegionId region, SiteAgentJson agent)
      throws InterruptedException {
    HostApi.Greeting greeting;
    try {
      greeting = SiteClient.greet(region, agent, client);
    } catch (IOException e) {
      return NetworkChecks.diagnoseFailure(
          "the control port of " + region,
          new NetworkPathProbe(
              agent.endpoint(), PortKind.CONTROL, Optional.of(NetworkChecks.anyCertificate())),
          e);
    }

    return NetworkChecks.checkAgent(
        new NetworkChecks.AgentAddress(
            region,
            new NetworkChecks.ControlPort(agent.endpoint(), agent.others()),
            greeting.blockPort(),
            greeting.certificateSha256(),
            Optional.empty()),
        client
            .tunnels()
            .agentDialers(agent.endpoint(), agent.others(), agent.tunnel(), agent.tunnelAgent()),
        client.proxies());
  }

  /**
   * Reports an unreachable site as not checked. Most sites are behind NAT, which is a problem only
   * if this machine must transfer images to or from them.
   */
  private static List<CheckResult> markNotCheckedIfUnreachable(List<CheckResult> results) {
    boolean isReached =
        results.stream()
            .anyMatch(result ->
                result.check().equals("port") && result.verdict() == CheckResult.Verdict.OK);
    return isReached
        ? results
        : results.stream()
            .filter(CheckResult::hasFailed)
            .map(result ->
                CheckResult.notChecked(
                    "port", "needed only to import or read there: " + result.text().text()))
            .toList();
  }
}
