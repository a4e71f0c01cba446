package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.audit.AuditSearch;
import io.sealift.runtime.json.JsonFlag;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The REST routes for accounts, access keys, sessions, quotas, resource groups and webhooks. */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class AccountApi {
  public static final ApiRoute<Empty, AccountsJson> LIST_ACCOUNTS =
      ApiRoute.get("/v1/accounts", AccountsJson.class);
  public static final ApiRoute<NewAccount, NewAccessKey> CREATE_ACCOUNT =
      ApiRoute.postOnce("/v1/accounts", NewAccessKey.class);
  public static final ApiRoute<AccessKeyRequest, NewAccessKey> CREATE_ACCESS_KEY =
      ApiRoute.postOnce("/v1/accounts/:accountId/keys", NewAccessKey.class);
  public static final ApiRoute<Empty, Empty> ENABLE_ACCESS_KEY =
      ApiRoute.post("/v1/accounts/:accountId/keys/:accessKeyId/enable", Empty.class);
  public static final ApiRoute<DisableRequest, DisabledAccessKey> DISABLE_ACCESS_KEY =
      ApiRoute.post("/v1/accounts/:accountId/keys/:accessKeyId/disable", DisabledAccessKey.class);
  public static final ApiRoute<Empty, Empty> DELETE_ACCESS_KEY =
      ApiRoute.delete("/v1/accounts/:accountId/keys/:accessKeyId", Empty.class);
  public static final ApiRoute<Empty, SessionJson> CREATE_SESSION =
      ApiRoute.postOnce("/v1/sessions", SessionJson.class);
  public static final ApiRoute<Empty, SessionJson> GET_SESSION =
      ApiRoute.get("/v1/sessions/current", SessionJson.class);
  public static final ApiRoute<Empty, Empty> END_SESSION =
      ApiRoute.delete("/v1/sessions/current", Empty.class);
  public static final ApiRoute<Empty, SignInLinkJson> CREATE_SIGN_IN_LINK =
      ApiRoute.post("/v1/sign-in-links", SignInLinkJson.class);
  public static final ApiRoute<NewToken, TokenJson> CREATE_TOKEN =
      ApiRoute.post("/v1/tokens", TokenJson.class);
  public static final ApiRoute<ListFilter, UsageListJson> LIST_USAGE =
      ApiRoute.get("/v1/usage", UsageListJson.class);
  public static final ApiRoute<QuotaRequest, StorageUsage> SET_QUOTA =
      ApiRoute.post("/v1/accounts/:accountId/quotas/:region", StorageUsage.class);
  public static final ApiRoute<Empty, Empty> REMOVE_QUOTA =
      ApiRoute.delete("/v1/accounts/:accountId/quotas/:region", Empty.class);
  public static final ApiRoute<ListFilter, ResourceGroupsJson> LIST_RESOURCE_GROUPS =
      ApiRoute.get("/v1/resource-groups", ResourceGroupsJson.class);
  public static final ApiRoute<NewResourceGroup, ResourceGroupCreated> CREATE_RESOURCE_GROUP =
      ApiRoute.postOnce("/v1/resource-groups", ResourceGroupCreated.class);
  public static final ApiRoute<Empty, Empty> DELETE_RESOURCE_GROUP =
      ApiRoute.delete("/v1/resource-groups/:resourceGroupId", Empty.class);
  public static final ApiRoute<AuditSearch.Question, AuditSearch.Found> LIST_AUDIT =
      ApiRoute.get("/v1/audit", AuditSearch.Found.class);
  public static final ApiRoute<ListFilter, WebhooksJson> LIST_WEBHOOKS =
      ApiRoute.get("/v1/webhooks", WebhooksJson.class);
  public static final ApiRoute<NewWebhook, WebhookJson> ADD_WEBHOOK =
      ApiRoute.postOnce("/v1/webhooks", WebhookJson.class);
  public static final ApiRoute<Empty, Empty> TEST_WEBHOOK =
      ApiRoute.postOnce("/v1/webhooks/:webhookId/test", Empty.class);
  public static final ApiRoute<Empty, Empty> REMOVE_WEBHOOK =
      ApiRoute.delete("/v1/webhooks/:webhookId", Empty.class);

  /**
   * A receiver of notifications.
   *
   * @param url may contain {@code USER:PASSWORD@} for Basic authentication
   * @param format chosen by the URL if absent
   */
  public record NewWebhook(String url, Optional<WebhookFormat> format) {}

  public record WebhooksJson(List<WebhookJson> webhooks) {}

  public record WebhookJson(
      String webhookId,
      String origin,
      int pendingEvents,
      Optional<String> failure,
      Optional<WebhookFormat> format) {}

  public record AccountsJson(List<AccountJson> accounts) {}

  /**
   * @param revision of its role and access keys, for the header {@code If-Match}
   */
  public record AccountJson(
      AccountId accountId,
      AccountRole role,
      Instant createdAt,
      List<AccessKeyJson> accessKeys,
      Optional<String> revision) {}

  /**
   * @param scope absent if the key has all rights of its account
   * @param lastUsedAt when the key was last used (the recorded time may lag by up to an hour);
   *     absent if it was never used
   * @param kafka true if the key has a certificate for Kafka
   */
  public record AccessKeyJson(
      String accessKeyId,
      boolean enabled,
      Optional<AccessScopeJson> scope,
      Optional<Instant> expiresAt,
      Optional<String> description,
      Optional<Instant> lastUsedAt,
      @JsonFlag boolean kafka) {}

  /**
   * @param allow the only kind of work that the key may do; by default, the key has all rights of
   *     its account
   * @param regions limits the permission in {@code allow} to these regions
   * @param images limits the permission in {@code allow} to these names, as {@code web} or {@code
   *     ACCOUNT/web}
   * @param expiresInSeconds by default, the key does not expire
   * @param description up to 64 characters, such as the name of the key's host
   * @param kafka true for a Kafka producer: the key gets a certificate and a topic with events. It
   *     implies the permission {@code COPY}, and cannot be combined with another one
   */
  public record AccessKeyRequest(
      Optional<KeyPermission> allow,
      Optional<List<RegionId>> regions,
      Optional<List<String>> images,
      Optional<Integer> expiresInSeconds,
      Optional<String> description,
      @JsonFlag boolean kafka) {}

  /**
   * @param successor the access key that replaces the disabled key and inherits its records. If
   *     absent, the disabled key is treated as stolen. File checksums from its imports are then no
   *     longer trusted, and the versions replaced by its imports are exempt from retention
   */
  public record DisableRequest(Optional<String> successor) {}

  /**
   * @param imported the versions that were imported with this access key and are not withdrawn; for
   *     each name, the oldest first
   * @param undone absent if the access key has a successor
   * @param held the versions that linked disks of this access key hold. Retention still keeps them
   * @param finishedJobs the copies that this access key has made, except for archived jobs
   */
  public record DisabledAccessKey(
      String accessKeyId,
      List<ImportedVersion> imported,
      Optional<UndoneRecords> undone,
      List<String> held,
      List<CopyJobId> finishedJobs) {}

  /**
   * The records of an access key that no longer count since this request.
   *
   * @param hostReports how many reports of hosts were removed
   * @param mismatchReports how many reports of wrong bytes were removed
   * @param stoppedJobs the imports and copies that were running
   */
  public record UndoneRecords(int hostReports, int mismatchReports, List<CopyJobId> stoppedJobs) {}

  /**
   * @param version as {@code web:7}
   * @param repeats an older version with the same build, which would be withdrawn together with
   *     this one
   */
  public record ImportedVersion(String version, Instant importedAt, Optional<String> repeats) {}

  /**
   * @param accountId 1 to 40 lower-case letters, digits or inner hyphens
   * @param role by default, OPERATOR
   */
  public record NewAccount(String accountId, Optional<AccountRole> role) {}

  /**
   * @param accessKeySecret returned only in this response
   * @param login the address, the cluster's certificate and this key as one secret, for
   *     SEALIFT_LOGIN; absent without the setting authority.join-url
   * @param kafka only for a Kafka producer
   */
  public record NewAccessKey(
      String accountId,
      String accessKeyId,
      String accessKeySecret,
      Optional<String> login,
      Optional<KafkaCredentials> kafka) {
    @Override
    public String toString() {
      return "NewAccessKey[" + accessKeyId + "]";
    }
  }

  /**
   * The credentials and addresses that a producer needs to connect to Kafka. They are valid as long
   * as the access key is valid.
   *
   * @param eventTopics the topics that the producer may read; the first one has the events of its
   *     jobs
   * @param authorities the certificates to trust, in PEM; empty with {@code grantCommand}
   * @param certificate in PEM; empty with {@code grantCommand}
   * @param privateKey in PEM and PKCS#8, returned only in this response; empty with {@code
   *     grantCommand}
   * @param requestTopic the topic for copy requests
   * @param consumerGroupPrefix the producer may join every group whose name starts with it
   * @param grantCommand present if Sealift does not manage Kafka's users. The producer then logs in
   *     as a user of that Kafka, and this command gives the user its ACLs
   */
  public record KafkaCredentials(
      String bootstrapServers,
      List<String> eventTopics,
      String authorities,
      String certificate,
      String privateKey,
      String requestTopic,
      String consumerGroupPrefix,
      Optional<String> grantCommand) {
    /** Returns a copy with this client certificate. All arguments are in PEM. */
    public KafkaCredentials withCertificate(String trusted, String chain, String key) {
      return new KafkaCredentials(
          bootstrapServers,
          eventTopics,
          trusted,
          chain,
          key,
          requestTopic,
          consumerGroupPrefix,
          grantCommand);
    }

    @Override
    public String toString() {
      return "KafkaCredentials[" + bootstrapServers + "]";
    }
  }

  /**
   * @param endsAt the time after which the session cannot be renewed
   * @param pageSecret only in the response to signing in; send it in the header {@code
   *     x-sealift-console} with every request of the session
   */
  public record SessionJson(
      AccountId accountId,
      AccountRole role,
      Optional<AccessScopeJson> scope,
      Optional<Instant> keyExpiresAt,
      Optional<Instant> endsAt,
      Optional<String> pageSecret) {}

  /**
   * @param linkToken signs a browser in to the console when it opens the address {@code
   *     /console/#/link/TOKEN}
   */
  public record SignInLinkJson(String linkToken, AccountId accountId, Instant expiresAt) {
    @Override
    public String toString() {
      return "SignInLinkJson[" + expiresAt + "]";
    }
  }

  /**
   * @param validitySeconds 60 to 3600 seconds for which the bearer token is valid; by default 900
   */
  public record NewToken(Optional<Long> validitySeconds) {}

  /**
   * @param token send it in the header {@code authorization} after {@code Bearer}
   */
  public record TokenJson(String token, Instant expiresAt) {
    @Override
    public String toString() {
      return "TokenJson[" + expiresAt + "]";
    }
  }

  public record UsageListJson(List<StorageUsage> usage) {}

  /**
   * @param quotaBytes the most bytes that the account may store in the region; 0 allows no new data
   */
  public record QuotaRequest(long quotaBytes) {}

  public record ResourceGroupsJson(List<ResourceGroupJson> resourceGroups) {}

  public record ResourceGroupJson(String resourceGroupId, String name, Instant createdAt) {}

  public record NewResourceGroup(String name, Optional<String> resourceGroupId) {}

  public record ResourceGroupCreated(String resourceGroupId) {}

  /**
   * The storage of an account in a region.
   *
   * @param storedBytes the size of the account's snapshot files, including the finished segments of
   *     running jobs
   * @param quotaBytes absent if there is no limit
   */
  public record StorageUsage(
      AccountId accountId, RegionId region, long storedBytes, Optional<Long> quotaBytes) {}

  private AccountApi() {}
}
