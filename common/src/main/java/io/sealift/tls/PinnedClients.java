package io.sealift.tls;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.net.http.HttpClient;
import java.time.Duration;
import javax.net.ssl.KeyManager;

/**
 * One HTTP client for each agent's certificate, because a TLS context trusts exactly one. Restarted
 * agents have new certificates, so rarely used clients are removed. Safe for use by many threads.
 */
public final class PinnedClients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_CLIENTS = 64;

  private final KeyManager[] own;
  private final Cache<String, HttpClient> clients =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_CLIENTS).build();

  /**
   * Creates clients that present this certificate.
   *
   * @param own presents this side's certificate, if it has one
   */
  public PinnedClients(KeyManager... own) {
    this.own = own.clone();
  }

  /** Returns the client that trusts only the certificate with this SHA-256. */
  public HttpClient trusting(String certificateSha256) {
    return clients.get(
        certificateSha256,
        sha256 ->
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(CONNECT_TIMEOUT)
                .sslContext(CertificateTrust.pinned(sha256, own))
                .build());
  }
}
