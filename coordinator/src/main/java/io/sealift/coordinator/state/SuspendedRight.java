package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An access key, share, region or webhook that was restored from a backup. It may have been revoked
 * after the backup, so it does not work until an administrator names it, or the sites' lists clear
 * it.
 */
public sealed interface SuspendedRight extends Entity {
  String KIND = "suspended/";

  /** The account that had the right. */
  AccountId account();

  /**
   * Returns how this right is shown to administrators: the id for an access key or a webhook,
   * {@code region:NAME} for a region, or {@code IMAGE:ACCOUNT} for a share.
   */
  String name();

  /** Returns all suspended rights, the access keys first. */
  static List<SuspendedRight> all(EntityLookup state) {
    return List.copyOf(state.all(SuspendedRight.class, KIND));
  }

  /**
   * An access key that was enabled in the backup. The key is stored as disabled meanwhile.
   *
   * @param since the time of the restore that has suspended it; without one, no list clears it
   */
  @JsonTypeName("suspended-access-key")
  record AccessKey(AccountId account, String accessKeyId, Optional<Instant> since)
      implements SuspendedRight {
    public AccessKey(AccountId account, String accessKeyId) {
      this(account, accessKeyId, Optional.empty());
    }

    @Override
    public String key() {
      return key(accessKeyId);
    }

    @Override
    public String name() {
      return accessKeyId;
    }

    public static String key(String accessKeyId) {
      return KIND + "access-key/" + accessKeyId;
    }
  }

  /**
   * A suspended share. It is stored in place of the {@link Share} record.
   *
   * @param since the time of the restore that has suspended it; without one, no list clears it
   */
  @JsonTypeName("suspended-share")
  record SuspendedShare(Share share, Optional<Instant> since) implements SuspendedRight {
    public SuspendedShare(Share share) {
      this(share, Optional.empty());
    }

    public static String nameOf(Share share) {
      return share.subject() + ":" + share.account();
    }

    @Override
    public String key() {
      return KIND + share.key();
    }

    @Override
    public AccountId account() {
      return share.account();
    }

    @Override
    public String name() {
      return nameOf(share);
    }
  }

  /**
   * A region from the backup that an administrator had added, and might have removed since. It gets
   * no view, no new copy and no new Kafka ACLs. ACLs that have survived stay until the
   * confirmation, so that the site can send its lists.
   */
  @JsonTypeName("suspended-region")
  record SuspendedRegion(RegionId region) implements SuspendedRight {
    public static final String PREFIX = KIND + Region.KIND;

    public static boolean isSet(EntityLookup state, RegionId region) {
      return state.find(PREFIX + region).isPresent();
    }

    @Override
    public String key() {
      return PREFIX + region;
    }

    @Override
    public AccountId account() {
      return Account.FIRST_ADMINISTRATOR;
    }

    @Override
    public String name() {
      return "region:" + region;
    }
  }

  /**
   * A webhook from the backup, which an administrator might have removed since. Its events wait.
   */
  @JsonTypeName("suspended-webhook")
  record SuspendedWebhook(String webhookId) implements SuspendedRight {
    public static boolean isSet(EntityLookup state, Webhook webhook) {
      return state.find(new SuspendedWebhook(webhook.webhookId()).key()).isPresent();
    }

    @Override
    public String key() {
      return KIND + Webhook.KIND + webhookId;
    }

    @Override
    public AccountId account() {
      return Account.FIRST_ADMINISTRATOR;
    }

    @Override
    public String name() {
      return webhookId;
    }
  }
}
