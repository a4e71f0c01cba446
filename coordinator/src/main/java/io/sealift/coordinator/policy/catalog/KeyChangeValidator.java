package io.sealift.coordinator.policy.catalog;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CatalogCommand.DeleteAlias;
import io.sealift.coordinator.command.CatalogCommand.ExistingAlias;
import io.sealift.coordinator.command.CatalogCommand.ProtectKey;
import io.sealift.coordinator.command.CatalogCommand.PutAlias;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates changes to encryption keys, including their aliases and deletion protection. */
public record KeyChangeValidator(ClusterState state, AccountId account) {
  private static final Pattern ALIAS_PATTERN = Pattern.compile("alias/[A-Za-z0-9_/-]{1,249}");
  private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");
  private static final String FIELD = "aliasName";

  /** The maximum number of aliases per key. All aliases of a key must fit in one message. */
  private static final int MAX_ALIASES = 100;

  /**
   * Creates an alias, or points an existing one to another key.
   *
   * @throws RefusedException with {@code MALFORMED_ALIAS}, {@code NO_SUCH_KEY}, {@code
   *     ALIAS_EXISTS}, {@code NO_SUCH_ALIAS} or {@code KEY_PENDING_DELETION}, or with {@code
   *     FORBIDDEN} if the key has too many aliases
   */
  public CatalogChange putAlias(PutAlias request) {
    requireValidAlias(request.alias());
    KeyDescription key =
        new AccountScopedLookup(state, account)
            .key(request.keyId())
            .filter(candidate -> candidate.region().value().equals(request.region()))
            .orElseThrow(() -> AccountScopedLookup.noKey("keyId", request.keyId()));
    KeyAlias alias = new KeyAlias(key.region(), account, request.alias(), key.keyId());
    boolean exists = state.find(alias.key()).isPresent();
    if (exists && request.existing() == ExistingAlias.REFUSED) {
      throw new RefusedException(RefusalReason.ALIAS_EXISTS, FIELD, request.alias());
    }
    if (!exists && request.existing() == ExistingAlias.REQUIRED) {
      throw new RefusedException(RefusalReason.NO_SUCH_ALIAS, FIELD, request.alias());
    }
    if (key.state() == KeyState.PENDING_DELETION) {
      throw new RefusedException(RefusalReason.KEY_PENDING_DELETION, "keyId");
    }
    Collection<KeyAlias> existingAliases = state.references().aliasesOf(key.keyId());
    if (existingAliases.size() >= MAX_ALIASES && !existingAliases.contains(alias)) {
      throw RefusedException.forbidden(
          FIELD, "a key can have %d aliases; delete one first".formatted(MAX_ALIASES));
    }
    return CatalogChange.of(request.alias(), alias);
  }

  /**
   * Returns the alias that gives a new key its name.
   *
   * @throws RefusedException with {@code INVALID} for a malformed or reserved name, {@code
   *     ALIAS_EXISTS} if it is taken, or {@code CONFLICT} if a key of this name is being created
   */
  public KeyAlias newAlias(RegionId region, String name, KeyId key) {
    if (!NAME_PATTERN.matcher(name).matches()
        || name.startsWith(KeyId.PREFIX)
        || name.startsWith("acs")
        || KeyAlias.BUILT_IN_KEYS.containsKey(name)) {
      throw RefusedException.invalid(
          "name",
          "a name must be a letter and up to 63 letters, digits, '_' or '-'; not default or"
              + " service, and not start with key- or acs");
    }
    KeyAlias alias = new KeyAlias(region, account, KeyAlias.PREFIX + name, key);
    Optional<KeyAlias> existingAlias = state.find(KeyAlias.class, alias.key());
    String subject = "key %s in region %s".formatted(name, region);
    if (existingAlias.isPresent()) {
      throw state.key(existingAlias.get().keyId()).isPresent()
          ? new RefusedException(RefusalReason.ALIAS_EXISTS, "name", subject)
          : RefusedException.conflict("name", subject + " is still being created")
              .remedy("see", "operation list");
    }
    return alias;
  }

  /**
   * Returns the command that creates the alias {@code name} for an existing key, for example after
   * a rebuild has found the key. Empty if the key has this name already.
   *
   * @throws RefusedException with {@code NOT_FOUND} for an unknown key, with {@code CONFLICT} if
   *     the key has another name, or as {@link #newAlias} does
   */
  public Optional<PutAlias> aliasCommand(KeyId id, String name) {
    KeyDescription key =
        new AccountScopedLookup(state, account)
            .key(id.value())
            .orElseThrow(() -> RefusedException.notFound("keyId", "there is no key " + id));
    if (state.references().aliasesOf(id).isEmpty()) {
      String alias = newAlias(key.region(), name, id).name();
      return Optional.of(
          new PutAlias(key.region().value(), alias, id.value(), ExistingAlias.REFUSED));
    }
    String currentName = KeyDisplayNames.nameOf(state, KeyReference.of(id));
    if (!currentName.equals(name)) {
      throw RefusedException.conflict(
          "name", "the key has the name %s already".formatted(currentName));
    }
    return Optional.empty();
  }

  /**
   * Deletes an alias.
   *
   * @throws RefusedException with {@code MALFORMED_ALIAS}, {@code UNKNOWN_REGION} or {@code
   *     NO_SUCH_ALIAS}
   */
  public CatalogChange deleteAlias(DeleteAlias request) {
    requireValidAlias(request.alias());
    RegionId region = RequestFieldValidator.region("region", request.region(), state.regions());
    String key = KeyAlias.key(region, account, request.alias());
    if (state.find(key).isEmpty()) {
      throw new RefusedException(RefusalReason.NO_SUCH_ALIAS, FIELD, request.alias());
    }
    return new CatalogChange(request.alias(), List.of(), List.of(key));
  }

  /**
   * Turns a key's deletion protection on or off.
   *
   * @throws RefusedException with {@code NO_SUCH_KEY} or {@code KEY_PENDING_DELETION}, with {@code
   *     INVALID} for a bad description, or with {@code CONFLICT} while another change of the key
   *     runs
   */
  public CatalogChange protect(ProtectKey request) {
    request
        .description()
        .ifPresent(text -> RequestFieldValidator.requirePrintable("description", text));
    KeyDescription key = requireOwnedKey(request.keyId());
    if (key.state() == KeyState.PENDING_DELETION) {
      throw new RefusedException(RefusalReason.KEY_PENDING_DELETION, "keyId");
    }
    // A running change might schedule the key's deletion, which the check above cannot see yet.
    requireNoRunningChange(state, key.keyId());
    KeyAttributes attributes = KeyAttributes.of(state, key.keyId());
    return CatalogChange.of(
        request.keyId(),
        attributes.withProtection(request.deletionProtected(), request.description()));
  }

  /**
   * Saves a key's rotation interval exactly as the user wrote it.
   *
   * @throws RefusedException with {@code NO_SUCH_KEY} unless the account owns the key
   */
  public CatalogChange keepIntervalText(CatalogCommand.KeepIntervalText request) {
    KeyId keyId = requireOwnedKey(request.keyId()).keyId();
    return CatalogChange.of(
        request.keyId(),
        KeyAttributes.of(state, keyId).withIntervalText(Optional.of(request.text())));
  }

  private KeyDescription requireOwnedKey(String keyId) {
    return new AccountScopedLookup(state, account)
        .key(keyId)
        .orElseThrow(() -> AccountScopedLookup.noKey("keyId", keyId));
  }

  /**
   * Refuses a change to a key while another change to it is running, because agents could apply and
   * report the two changes in either order.
   *
   * @throws RefusedException with {@code CONFLICT}
   */
  public static void requireNoRunningChange(ClusterState state, KeyId keyId) {
    if (state.openWork().hasRunningKeyChange(keyId)) {
      throw RefusedException.conflict(
          "keyId",
          "another change of key "
              + KeyDisplayNames.nameOf(state, keyId)
              + " is still running, or waits for an agent");
    }
  }

  private static void requireValidAlias(String alias) {
    if (!ALIAS_PATTERN.matcher(alias).matches()
        || alias.startsWith("alias/acs")
        || KeyAlias.BUILT_IN_KEYS.containsKey(alias.substring(KeyAlias.PREFIX.length()))) {
      throw new RefusedException(RefusalReason.MALFORMED_ALIAS, FIELD);
    }
  }
}
