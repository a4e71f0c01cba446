package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.operations.backup.RecoveryKeys;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The joining of sites, certificates, and a coordinator's health. */
@SuppressWarnings("MissingSummary") // The routes say what each record is for.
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
   * @param certificates in PEM
   * @param kafka the brokers, for a site that follows the server to a new address
   * @param recoveryKeys for a site to pin; absent until the cluster has a recovery key
   */
  public record AuthorityJson(
      String certificates, String kafka, Optional<RecoveryKeys> recoveryKeys) {}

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
   * @param expiresInSeconds 1 to 3600, which is the default
   * @param keyRing for the machine that uses the token: a backup under a key of its own, in base64
   * @param imagesOf the account whose images the machine's login can pull in the region; by default
   *     the region's last choice or else the caller's, and {@code none} for no login
   */
  public record NewJoinToken(
      Optional<Long> expiresInSeconds, Optional<String> keyRing, Optional<String> imagesOf) {
    public static final String NO_ACCOUNT = "none";
  }

  /**
   * Asks for the access key that the token brings. Only the token's first use can create it.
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
   * @param publicKey of the machine: P-256, X.509 encoding in base64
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
   * @param links from and to the region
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
   * @param certificate in PEM
   * @param keyRing as it was given for the token
   * @param accessKeyId the earlier key that the request names, or the one with the request's secret
   */
  public record JoinedJson(
      RegionId region,
      String certificate,
      Optional<String> keyRing,
      Optional<String> accessKeyId) {}

  /**
   * @param status {@code live} or {@code ready}
   */
  public record StatusJson(String status) {}

  private SiteApi() {}
}
