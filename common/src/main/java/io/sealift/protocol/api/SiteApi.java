package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.security.recovery.RecoveryKeys;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The REST routes for joining a site to the cluster, for certificates, and for a coordinator's
 * health checks.
 */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class SiteApi {
  public static final ApiRoute<Empty, CertificatesJson> LIST_CERTIFICATES =
      ApiRoute.get("/v1/certificates", CertificatesJson.class);
  public static final ApiRoute<Empty, AuthorityJson> GET_AUTHORITY =
      ApiRoute.get("/v1/authority", AuthorityJson.class);
  public static final ApiRoute<NewJoinToken, JoinTokenJson> CREATE_JOIN_TOKEN =
      ApiRoute.post("/v1/regions/:region/join-tokens", JoinTokenJson.class);
  public static final ApiRoute<Joining, JoinStatusJson> GET_JOIN_STATUS =
      ApiRoute.post("/v1/join/status", JoinStatusJson.class);
  public static final ApiRoute<Joining, JoinedJson> JOIN =
      ApiRoute.post("/v1/join", JoinedJson.class);
  public static final ApiRoute<Empty, StatusJson> LIVE =
      ApiRoute.get("/health/live", StatusJson.class);
  public static final ApiRoute<Empty, StatusJson> READY =
      ApiRoute.get("/health/ready", StatusJson.class);
  public static final ApiRoute<Empty, Empty> OPENAPI =
      ApiRoute.get("/v1/openapi.json", Empty.class);

  /**
   * @param hasAuthority whether this coordinator signs certificates, so that sites can join by
   *     token
   */
  public record CertificatesJson(boolean hasAuthority, List<CertificateJson> certificates) {}

  /**
   * @param certificates the certificates of the cluster's authority, in PEM
   * @param kafka the brokers' addresses, which a site needs after the head office has moved
   * @param recoveryKeys the public recovery keys, for a site to encrypt its backups to; absent
   *     until the cluster has a recovery key
   * @param tunnel present if sites can reach the head office through the API's port
   * @param kafkaPrefix the prefix of the topics; absent for the default
   */
  public record AuthorityJson(
      String certificates,
      String kafka,
      Optional<RecoveryKeys> recoveryKeys,
      Optional<TunnelJson> tunnel,
      Optional<String> kafkaPrefix) {}

  /**
   * @param kafkaPort the port of {@code localhost} that a site forwards to Kafka; absent if sites
   *     must connect to Kafka directly, or if there are several brokers
   * @param kafkaPorts the ports of {@code localhost} that a site forwards, one for each broker;
   *     absent unless there are several brokers
   */
  public record TunnelJson(Optional<Integer> kafkaPort, Optional<List<Integer>> kafkaPorts) {
    /** Describes the tunnels to the brokers that advertise these ports; there may be none. */
    public static TunnelJson of(List<Integer> brokerPorts) {
      return brokerPorts.size() > 1
          ? new TunnelJson(Optional.empty(), Optional.of(brokerPorts))
          : new TunnelJson(brokerPorts.stream().findAny(), Optional.empty());
    }

    /** Returns all ports that a site forwards; none if it must connect to Kafka directly. */
    public List<Integer> forwardedPorts() {
      return kafkaPorts.orElse(kafkaPort.stream().toList());
    }
  }

  /**
   * @param command to run at the new site
   * @param imagesOf the account whose images the machine's login can pull; absent for no login
   */
  public record JoinTokenJson(
      RegionId region,
      String token,
      String url,
      String command,
      Instant expiresAt,
      Optional<AccountId> imagesOf) {
    @Override
    public String toString() {
      return "JoinTokenJson[" + region + "]";
    }
  }

  /**
   * @param expiresInSeconds 1 to 3600 seconds for which the join token is valid; by default 3600
   * @param keyRing a backup of the region's key ring for the joining machine, encrypted with a key
   *     that serves only this join, in base64
   * @param imagesOf the account whose images the joining machine may pull, or {@code none} to give
   *     the machine no login. Defaults to the account last chosen for the region, or else to the
   *     caller's account
   */
  public record NewJoinToken(
      Optional<Long> expiresInSeconds, Optional<String> keyRing, Optional<String> imagesOf) {
    public static final String NO_ACCOUNT = "none";
  }

  /**
   * The part of a join request that asks for an access key, with which the machine can pull images.
   * The key can be created only at the first use of the join token.
   *
   * @param secret for a new key: 40 random lower-case letters or digits. No response contains it,
   *     because the agent could repeat the request
   * @param accessKeyId from the machine's earlier join; it stays in use if it has the same rights
   */
  public record JoiningLogin(String secret, Optional<String> accessKeyId) {
    @Override
    public String toString() {
      return "JoiningLogin";
    }
  }

  /**
   * @param publicKey the joining machine's public key, for its certificate: P-256, X.509 encoding
   *     in base64
   */
  public record Joining(String token, String publicKey, Optional<JoiningLogin> login) {
    @Override
    public String toString() {
      return "Joining";
    }
  }

  /**
   * @param kafka the addresses of the brokers
   * @param storeId the store that the machine needs; absent for a new region
   * @param keyRingId the key ring that the machine needs; absent for a new region
   * @param agents the region's running agents
   * @param links the network links from and to the region
   * @param imagesOf the account whose images the machine's login can pull; absent for no login
   */
  public record JoinStatusJson(
      RegionId region,
      String kafka,
      Optional<StoreId> storeId,
      Optional<KeyRingId> keyRingId,
      Optional<StoreJson> store,
      Optional<KeyProtectionJson> keyProtection,
      List<AgentJson> agents,
      List<LinkJson> links,
      Optional<AccountId> imagesOf) {}

  /**
   * @param certificate the joined machine's new certificate, in PEM
   * @param keyRing the encrypted key ring backup that was supplied when the join token was created
   * @param accessKeyId the machine's access key: the existing one that the join request named, or a
   *     new one with the request's secret
   */
  public record JoinedJson(
      RegionId region,
      String certificate,
      Optional<String> keyRing,
      Optional<String> accessKeyId) {}

  /**
   * @param status {@code live} or {@code ready}; the result of the liveness or the readiness check
   */
  public record StatusJson(String status) {}

  private SiteApi() {}
}
