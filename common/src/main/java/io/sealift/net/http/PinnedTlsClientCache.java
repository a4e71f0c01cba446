package io.sealift.net.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.net.dial.AgentDialers;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.security.tls.LeafCertificateChecker;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLSocketFactory;

/**
 * A cache of TLS clients for agents' control ports. Each client trusts only one agent's
 * certificate. Restarted agents have new certificates, so rarely used clients are removed. Safe for
 * use by many threads.
 */
public final class PinnedTlsClientCache {

  private static final int MAX_CLIENTS = 64;

  private final Function<AgentRegistered, AgentDialers> dialerFactory;
  private final KeyManager[] keyManagers;
  private final Cache<String, SSLSocketFactory> clients =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_CLIENTS).build();

  /**
   * Creates an empty cache.
   *
   * @param dialerFactory tells how to reach an agent
   * @param keyManagers supplies this process's TLS client certificate; omit it to connect without
   *     one
   */
  public PinnedTlsClientCache(
      Function<AgentRegistered, AgentDialers> dialerFactory, KeyManager... keyManagers) {
    this.dialerFactory = dialerFactory;
    this.keyManagers = keyManagers.clone();
  }

  /** Prepares a request to the agent's control port, which must show the registered certificate. */
  public HttpCall request(
      AgentRegistered agent,
      String method,
      String path,
      Map<String, String> headers,
      Duration timeout) {
    SSLSocketFactory socketFactory =
        clients.get(
            agent.certificateSha256(),
            sha256 -> LeafCertificateChecker.pinned(sha256, keyManagers).getSocketFactory());
    return new HttpCall(
        method,
        URI.create("https://" + agent.controlEndpoint() + path),
        headers,
        new HttpTarget(dialerFactory.apply(agent).control(), socketFactory),
        timeout);
  }
}
