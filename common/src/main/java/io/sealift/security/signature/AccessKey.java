package io.sealift.security.signature;

import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An account's access key with its secret. {@link #toString} does not contain the secret. */
public record AccessKey(String id, String secret) {
  private static final Pattern SECRET_WITH_ACCOUNT = Pattern.compile("[a-z0-9]{40}_(.+)");

  /** Creates a key whose secret names no account. */
  public static AccessKey random(IdSource ids) {
    // The secret consists of two ids, so it has about 206 random bits.
    return new AccessKey("ak-" + ids.next(), ids.next() + ids.next());
  }

  /**
   * Creates a key whose secret ends with {@code _ACCOUNT}. A secret is in every form of login, and
   * is opaque to older releases, so a host knows its account without trusting the head office.
   */
  public static AccessKey random(IdSource ids, String account) {
    AccessKey key = random(ids);
    return new AccessKey(key.id, key.secret + "_" + account);
  }

  /**
   * Returns the account that the secret names. Empty for a key from before release 0.3.0, and for
   * the key of a joined machine, which chooses its secret itself.
   */
  public Optional<AccountId> account() {
    Matcher matcher = SECRET_WITH_ACCOUNT.matcher(secret);
    try {
      return matcher.matches() ? Optional.of(new AccountId(matcher.group(1))) : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty(); // The secret is damaged, so the cluster refuses it.
    }
  }

  @Override
  public String toString() {
    return "AccessKey[" + id + "]";
  }
}
