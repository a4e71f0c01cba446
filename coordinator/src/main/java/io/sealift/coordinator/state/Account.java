package io.sealift.coordinator.state;

import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An account with its role and its access keys. Images, keys and jobs belong to accounts. */
@RecordBuilder
public record Account(
    AccountId accountId, AccountRole role, List<StoredAccessKey> accessKeys, Instant createdAt)
    implements Entity, AccountBuilder.With {
  public static final String KIND = "account/";

  /** The account that the first start of a cluster creates. */
  public static final AccountId FIRST_ADMINISTRATOR = new AccountId("administrator");

  public Account {
    accessKeys = List.copyOf(accessKeys);
  }

  @Override
  public String key() {
    return KIND + accountId;
  }

  @Override
  public Set<AccessRight> rights() {
    return accessKeys.stream()
        .filter(StoredAccessKey::enabled)
        .flatMap(key ->
            Stream.of(
                AccessRight.accessKey(key.id()),
                AccessRight.signIns(key.id(), key.generation().orElse(0L))))
        .collect(Collectors.toUnmodifiableSet());
  }

  public Optional<StoredAccessKey> accessKey(String id) {
    return accessKeys.stream().filter(key -> key.id().equals(id)).findFirst();
  }

  /**
   * Returns this account as the replacement of {@code before}: each key that is enabled again gets
   * a new {@link StoredAccessKey#generation}.
   */
  public Account replacing(Account before, Instant time) {
    return withAccessKeys(
        accessKeys.stream()
            .map(key -> before.accessKey(key.id()).map(old -> key.replacing(old, time)).orElse(key))
            .toList());
  }

  public Account withKeyDisabled(String id, Instant now) {
    return withAccessKeys(
        accessKeys.stream().map(key -> key.id().equals(id) ? key.disabled(now) : key).toList());
  }

  public Account withKeyEnabled(String id, boolean enabled) {
    return withAccessKeys(
        accessKeys.stream()
            .map(key -> key.id().equals(id) ? key.withEnabled(enabled) : key)
            .toList());
  }

  /** Whether the account has this access key, and the key's scope includes the image. */
  public boolean covers(String accessKeyId, Image image) {
    return accessKeys.stream()
        .filter(key -> key.id().equals(accessKeyId))
        .anyMatch(key -> key.scope().map(scope -> scope.covers(accountId, image)).orElse(true));
  }

  /**
   * An access key. Its secret is encrypted under the coordinators' own key and stored in base64.
   *
   * @param joinedRegion present if a machine got the key by joining this region
   * @param kafka true for the key of a Kafka producer; otherwise absent
   * @param expired true once the engine has applied the key's expiry to its records; otherwise
   *     absent
   * @param generation changes whenever the key is enabled again. Sessions, tokens and tickets
   *     belong to one generation, so none of them comes back
   * @param disabledAt when the key was last disabled; a restore's suspension does not count
   */
  @RecordBuilder
  public record StoredAccessKey(
      String id,
      String sealedSecret,
      boolean enabled,
      Optional<AccessScope> scope,
      Optional<Instant> expiresAt,
      Optional<String> description,
      Optional<RegionId> joinedRegion,
      @JsonFlag boolean kafka,
      @JsonFlag boolean expired,
      Optional<Long> generation,
      Optional<Instant> disabledAt)
      implements AccountStoredAccessKeyBuilder.With {
    /**
     * Limits a producer's key to copies. Release 0.2.0 stored such keys without a scope, so this
     * also applies to its journals, backups and commands.
     */
    public StoredAccessKey {
      if (kafka && scope.isEmpty()) {
        scope = Optional.of(AccessScope.ALL_COPIES);
      }
    }

    /**
     * Creates an ordinary access key, which belongs neither to a joined machine nor to a Kafka
     * producer.
     */
    public StoredAccessKey(
        String id,
        String sealedSecret,
        boolean enabled,
        Optional<AccessScope> scope,
        Optional<Instant> expiresAt,
        Optional<String> description) {
      this(
          id,
          sealedSecret,
          enabled,
          scope,
          expiresAt,
          description,
          Optional.empty(),
          false,
          false,
          Optional.empty(),
          Optional.empty());
    }

    /** A key with all rights of its account, which does not expire. */
    public StoredAccessKey(String id, String sealedSecret, boolean enabled) {
      this(id, sealedSecret, enabled, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public StoredAccessKey disabled(Instant now) {
      return withEnabled(false)
          .withDisabledAt(enabled ? Optional.of(now) : disabledAt.or(() -> Optional.of(now)));
    }

    /** A generation comes from the time, because a counter would repeat itself after a restore. */
    private StoredAccessKey replacing(StoredAccessKey before, Instant time) {
      return withGeneration(
          enabled && !before.enabled
              ? Optional.of(Math.max(before.generation.orElse(0L) + 1, time.toEpochMilli()))
              : before.generation);
    }

    /** Whether this key has a producer's certificate for Kafka. */
    public boolean isKafkaProducer() {
      return kafka;
    }

    /**
     * Whether this is a producer that must not read all events of its account, because its scope
     * names regions or images.
     */
    public boolean hasOwnTopic() {
      return isKafkaProducer() && scope.filter(AccessScope::isLimited).isPresent();
    }

    /** Whether this key is enabled, and may read images in the region. Ignores its expiry. */
    public boolean readsIn(RegionId region) {
      return enabled && scope.map(keyScope -> keyScope.readsIn(region)).orElse(true);
    }
  }
}
