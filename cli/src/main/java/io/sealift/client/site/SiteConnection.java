package io.sealift.client.site;

import io.sealift.client.ApiJson;
import io.sealift.client.ClientTunnels;
import io.sealift.client.RestFailure;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.net.dial.DialRoute;
import io.sealift.net.dial.Dialer;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.HttpCall;
import io.sealift.net.http.HttpTarget;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.SitesJson.SiteAgentJson;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.HostApi.Greeting;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A session with an authenticated agent. It holds this host's response to the agent's challenge,
 * which authorizes each request. The response expires after 30 minutes, or when the agent restarts.
 * Thread-safe.
 */
record SiteConnection(
    SiteAgentJson agent, HttpTarget target, Greeting greeting, HostAccessKeyProof proof) {
  /**
   * The TCP connect timeout. It is short, because the agent is at the same site, but long enough
   * for TCP to resend one lost packet after a second.
   */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1500);

  /** The response timeout. It is generous, because many VMs start at once after a power cut. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  private static final int MAX_RESPONSE_BYTES = 8 << 10;
  private static final int MAX_LIST_BYTES = 128 << 20;

  /**
   * Performs mutual authentication with an agent. First verifies the agent's TLS certificate with
   * the cached agent key, and only then answers the agent's challenge.
   */
  static SiteConnection greet(RegionId region, SiteAgentJson agent, ClientTunnels tunnels)
      throws IOException, InterruptedException {
    List<DialRoute> remainingRoutes =
        new ArrayList<>(
            tunnels
                .agentDialers(agent.endpoint(), agent.others(), agent.tunnel(), agent.tunnelAgent())
                .control()
                .withFallback(tunnels.proxies())
                .routes());
    List<IOException> failures = new ArrayList<>();
    while (true) {
      // Try each address until the peer proves that it is the agent. An address from another of the
      // agent's networks may lead to a different machine in this host's network.
      Dialer dialer = new Dialer(remainingRoutes);
      var unverifiedTarget =
          new HttpTarget(
              dialer, LeafCertificateChecker.context(certificate -> {}).getSocketFactory());
      HttpCall call = newCall(unverifiedTarget, HostApi.GREET, Map.of());
      try {
        Greeting greeting = greeting(call, region, agent);
        // Reuse the connection on which the agent has just proved its identity, to save a TLS
        // handshake.
        HttpTarget target =
            unverifiedTarget.pinnedTo(
                LeafCertificateChecker.pinned(greeting.certificateSha256()).getSocketFactory());
        HostAccessKeyProof proof =
            HostAccessKeyProof.of(tunnels.key(), region, greeting.challenge());
        if (HostAccessKeyProof.parse(proof.text()).isEmpty()) {
          throw new IOException("its greeting is malformed");
        }
        return new SiteConnection(agent, target, greeting, proof);
      } catch (IOException e) {
        failures.add(e);
        if (!call.isConnected()
            || !remainingRoutes.remove(call.connection().route().withoutAddress())
            || remainingRoutes.isEmpty()) {
          throw failures.get(0);
        }
      }
    }
  }

  private static Greeting greeting(HttpCall call, RegionId region, SiteAgentJson agent)
      throws IOException, InterruptedException {
    Greeting greeting;
    try {
      greeting = send(call, HostApi.GREET, new byte[0]);
    } catch (RestFailure e) {
      // Throw a plain IOException: the peer is not authenticated yet, so its error must not be
      // trusted as a refusal by the site.
      throw new IOException("it does not greet: " + e.reason(), e);
    }
    String certificateSha256 = LeafCertificateChecker.sha256(call.connection().certificate());
    if (!greeting.certificateSha256().equals(certificateSha256)
        || !greeting.challenge().startsWith(certificateSha256)
        || !greeting.isSignedBy(region, agent.publicKey())) {
      throw new IOException(
          "it cannot prove that it belongs to the region; if it is new, log in again when the link"
              + " is up");
    }
    return greeting;
  }

  <Q, A> A call(ApiRoute<Q, A> route, Q request) throws IOException, InterruptedException {
    Map<String, String> headers =
        Map.of(
            "Authorization", "Sealift-Ticket " + proof.text(), "Content-Type", "application/json");
    return send(newCall(target, route, headers), route, ApiJson.encode(request));
  }

  private static HttpCall newCall(
      HttpTarget agent, ApiRoute<?, ?> route, Map<String, String> headers) {
    URI uri = URI.create("https://" + agent.dialer().endpoint() + route.path());
    return new HttpCall(
            route.method(),
            uri,
            ReleaseHeader.addedTo(headers, ProtocolVersion.OF_HOSTS),
            agent,
            RESPONSE_TIMEOUT)
        .withTcpConnectTimeout(CONNECT_TIMEOUT);
  }

  private static <A> A send(HttpCall call, ApiRoute<?, A> route, byte[] body)
      throws IOException, InterruptedException {
    BufferedResponse response =
        call.send(body, route.equals(HostApi.FIND_IMAGES) ? MAX_LIST_BYTES : MAX_RESPONSE_BYTES);
    if (response.status() == HttpURLConnection.HTTP_OK) {
      try {
        return ApiJson.decode(response.body(), route.responseType());

      } catch (IOException e) {
        // Use a generic message, because the decoder's message may quote untrusted text from the
        // agent.
        throw new IOException("its answer is malformed", e);
      }
    }
    ErrorJson error;
    try {
      error = ApiJson.decode(response.body(), ErrorJson.class);
    } catch (IOException e) {
      throw new IOException("it answered with status " + response.status(), e);
    }
    throw RestFailure.ofAgent(response.status(), error);
  }
}
