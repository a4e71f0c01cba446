package io.sealift.coordinator.state;

import io.sealift.copy.AccountId;
import io.sealift.copy.Right;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** An account with its role and its access keys. Images, keys and jobs belong to accounts. */
public record Account(
    AccountId accountId, Role role, List<StoredAccessKey> accessKeys, Instant createdAt)
    implements Entity {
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
  public Set<Right> rights() {
    return accessKeys.stream()
        .filter(StoredAccessKey::enabled)
        .map(key -> Right.accessKey(key.id()))
        .collect(Collectors.toUnmodifiableSet());
  }

  public Account withKeys(List<StoredAccessKey> others) {
    return new Account(accountId, role, others, createdAt);
  }

  /** The permissions of an account. A viewer can only read. Only administrators manage accounts. */
  public enum Role {
    ADMINISTRATOR,
    OPERATOR,
    VIEWER
  }

  /**
   * An access key. Its secret is encrypted under the coordinators' own key and stored in base64.
   */
  public record StoredAccessKey(String id, String sealedSecret, boolean enabled) {
    public StoredAccessKey enabled(boolean on) {
      return new StoredAccessKey(id, sealedSecret, on);
    }
  }
}
