package io.sealift.coordinator.policy.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.AccountCommand.AddAccessKey;
import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.command.AccountCommand.CreateAccount;
import io.sealift.coordinator.command.AccountCommand.CreateGroup;
import io.sealift.coordinator.command.AccountCommand.DeleteGroup;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.AccountCommand.NewKey;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.AccessKeyUse;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.ResourceGroup;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.RefusedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates commands that change accounts, access keys and resource groups. */
public record AccountCommandValidator(ClusterState state, AccountId caller) {
  /**
   * The maximum number of access keys per account, without those of joined machines. Together with
   * {@link #MAX_SCOPE_BYTES}, this keeps an account small enough for one record of the journal.
   */
  private static final int MAX_KEYS = 250;

  /** The maximum including the keys of joined machines, which are small. */
  static final int MAX_ALL_KEYS = 1_000;

  private static final int MAX_SCOPE_BYTES = 1_000;
  private static final int MAX_DESCRIPTION_LENGTH = 64;
  private static final Pattern GROUP_ID_PATTERN = Pattern.compile("rg-[a-z0-9]{1,32}");

  /**
   * Creates an account with its first access key.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR}, with {@code INVALID} for a malformed
   *     id, or with {@code CONFLICT} if the account or the key exists
   */
  public CatalogChange create(CreateAccount request, Instant now) {
    new AccountScopedLookup(state, caller).requireAdministrator();
    AccountId id;
    try {
      id = new AccountId(request.accountId());
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid("accountId", String.valueOf(e.getMessage()));
    }
    if (state.find(Account.KIND + id).isPresent()) {
      throw RefusedException.conflict("accountId", "account " + id + " already exists");
    }
    requireNewKey(request.key());
    return CatalogChange.of(
        id.value(), new Account(id, request.role(), List.of(toStoredKey(request.key())), now));
  }

  /**
   * Adds an access key to an account.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR}, with {@code NOT_FOUND} for an unknown
   *     account, with {@code CONFLICT} if the key exists or the account has too many, or if the
   *     scope or description is invalid
   */
  public CatalogChange addKey(AddAccessKey request) {
    new AccountScopedLookup(state, caller).requireAdministrator();
    Account account = requireAccount(request.accountId());
    int keyCount = account.accessKeys().size();
    if (keyCount >= MAX_ALL_KEYS
        || account.accessKeys().stream().filter(key -> key.joinedRegion().isEmpty()).count()
            >= MAX_KEYS) {
      throw RefusedException.conflict(
          "accountId",
          "has %d access keys already; delete one first"
              .formatted(keyCount >= MAX_ALL_KEYS ? keyCount : MAX_KEYS));
    }
    requireNewKey(request.key());
    request.scope().ifPresent(scope -> requireValidScope(account, scope, request.kafka()));
    request
        .description()
        .ifPresent(text -> RequestFieldValidator.requirePrintable("description", text));
    if (request.description().filter(text -> text.length() > MAX_DESCRIPTION_LENGTH).isPresent()) {
      throw RefusedException.invalid(
          "description", "must have at most %d characters".formatted(MAX_DESCRIPTION_LENGTH));
    }
    List<StoredAccessKey> keys = new ArrayList<>(account.accessKeys());
    keys.add(
        new StoredAccessKey(
                request.key().id(),
                request.key().sealedSecret(),
                true,
                request.scope(),
                request.expiresAt(),
                request.description())
            .withKafka(request.kafka()));
    return CatalogChange.of(request.key().id(), account.withAccessKeys(keys));
  }

  private void requireValidScope(Account account, AccessScope scope, boolean isKafkaProducer) {
    if (isKafkaProducer && !scope.onlyCopies()) {
      throw RefusedException.invalid("allow", "the key of a Kafka producer can only copy");
    }
    // The producer of a read-only account submits nothing, but it can follow the events.
    if (!isKafkaProducer
        && scope.allow() != KeyPermission.PULL
        && account.role() == AccountRole.VIEWER) {
      throw RefusedException.invalid(
          "allow",
          "account %s is read-only, so its keys cannot %s"
              .formatted(account.accountId(), scope.allow().name().toLowerCase(Locale.ROOT)));
    }
    // A seed key must list its regions and images. Otherwise its holder could fake an upload of any
    // version to a region that they control, and a repair would then send them the real data.
    if (scope.onlySeeds() && (scope.regions().isEmpty() || scope.images().isEmpty())) {
      throw RefusedException.invalid("allow", "a seed key must name its regions and its images");
    }
    if (scope.describe().getBytes(UTF_8).length > MAX_SCOPE_BYTES) {
      throw RefusedException.invalid(
          "scope", "has more than %d bytes of names; use several keys".formatted(MAX_SCOPE_BYTES));
    }
    scope
        .regions()
        .forEach(region -> RequestFieldValidator.region("region", region.value(), state.regions()));
    for (String image : scope.images()) {
      int slash = image.indexOf('/');
      if (slash >= 0 && state.account(image.substring(0, slash)).isEmpty()) {
        throw RefusedException.invalid(
            "image", "there is no account with the name before the slash");
      }
      RequestFieldValidator.name("image", image.substring(slash + 1));
      if (ImageName.hasVersion(image)
          || state
              .image(image)
              .filter(existing -> !existing.version().nameId().name().equals(image))
              .isPresent()) {
        throw RefusedException.invalid(
            "image", "must be a name, because a scope covers all its versions");
      }
    }
  }

  /**
   * Records when access keys were last used. Ignores deleted keys, and uses that another
   * coordinator has just recorded.
   */
  public static CatalogChange recordUses(ClusterState state, AccountCommand.RecordKeyUses request) {
    return new CatalogChange(
        "access keys",
        request.lastUses().entrySet().stream()
            .filter(use -> state.accessKeys().isNewUse(use.getKey(), use.getValue()))
            .<Entity>map(use -> new AccessKeyUse(use.getKey(), use.getValue()))
            .toList(),
        List.of());
  }

  /**
   * Enables, disables or deletes an access key.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR}, with {@code NOT_FOUND} for an unknown
   *     account or key, with {@code INVALID} for a wrong successor, or with {@code CONFLICT} if no
   *     administrator could sign requests any more
   */
  public CatalogChange changeKey(ChangeAccessKey request, Instant now) {
    new AccountScopedLookup(state, caller).requireAdministrator();
    Account account = requireAccount(request.accountId());
    List<StoredAccessKey> keys = new ArrayList<>();
    boolean keyExists = false;
    for (StoredAccessKey key : account.accessKeys()) {
      boolean isRequestedKey = key.id().equals(request.accessKeyId());
      keyExists |= isRequestedKey;
      if (!isRequestedKey) {
        keys.add(key);
      } else if (request.change() != KeyChange.DELETE) {
        keys.add(request.change() == KeyChange.ENABLE ? key.withEnabled(true) : key.disabled(now));
      }
    }
    AccessKeyRecords records =
        new AccessKeyRecords(state, account.accountId(), request.accessKeyId());
    // Even a deleted access key can be disabled if it was used for imports. This marks its versions
    // as untrusted when the key's theft is noticed late.
    if (!keyExists
        && (request.change() != KeyChange.DISABLE || records.versions().findAny().isEmpty())) {
      throw RefusedException.notFound("accessKeyId", "the account has no such key")
          .remedy("to see the keys", "account list");
    }
    account
        .accessKey(request.accessKeyId())
        .ifPresent(oldKey ->
            keys.replaceAll(key ->
                request.successor().equals(Optional.of(key.id()))
                    ? JoinedMachineAccessKeys.successor(oldKey, key)
                    : key));
    Account updatedAccount = account.withAccessKeys(keys);
    if (!hasAdministratorAfter(state, updatedAccount)) {
      throw RefusedException.conflict(
          "accessKeyId",
          "is the last enabled key of an administrator without a scope or an expiry");
    }
    // Also remove the record that suspends the key after a restore. Otherwise confirming the
    // restore would enable the key again.
    String suspensionKey = SuspendedRight.AccessKey.key(request.accessKeyId());
    return new CatalogChange(
            request.accessKeyId(),
            List.of(updatedAccount),
            request.change() == KeyChange.DELETE
                ? List.of(suspensionKey, AccessKeyUse.KIND + request.accessKeyId())
                : List.of(suspensionKey))
        .and(records.changesFor(request));
  }

  /**
   * Creates a resource group for the caller.
   *
   * @throws RefusedException if the id or name is malformed, or with {@code CONFLICT} if the group
   *     exists
   */
  public CatalogChange createGroup(CreateGroup request, Instant now) {
    if (!GROUP_ID_PATTERN.matcher(request.groupId()).matches()) {
      throw RefusedException.invalid(
          "resourceGroupId", "must be 'rg-' and 1 to 32 lower-case letters or digits");
    }
    RequestFieldValidator.name("name", request.name());
    ResourceGroup group = new ResourceGroup(caller, request.groupId(), request.name(), now);
    if (state.find(group.key()).isPresent()) {
      throw RefusedException.conflict("resourceGroupId", "already exists");
    }
    return CatalogChange.of(request.groupId(), group);
  }

  /**
   * Deletes one of the caller's resource groups.
   *
   * @throws RefusedException with {@code NOT_FOUND} for an unknown group, or {@code CONFLICT} if it
   *     is not empty
   */
  public CatalogChange deleteGroup(DeleteGroup request) {
    String key = ResourceGroup.key(caller, request.groupId());
    if (state.find(key).isEmpty()) {
      throw RefusedException.notFound("resourceGroupId", "there is no such group");
    }
    if (state.references().hasMembers(caller, request.groupId())) {
      throw RefusedException.conflict("resourceGroupId", "the group is not empty");
    }
    return new CatalogChange(request.groupId(), List.of(), List.of(key));
  }

  /** Whether an administrator could still sign requests after this change of an account. */
  public static boolean hasAdministratorAfter(ClusterState state, Account updatedAccount) {
    return canAdminister(updatedAccount)
        || state.all(Account.class, Account.KIND).stream()
            .filter(other -> !other.accountId().equals(updatedAccount.accountId()))
            .anyMatch(AccountCommandValidator::canAdminister);
  }

  private static boolean canAdminister(Account account) {
    return account.role() == AccountRole.ADMINISTRATOR
        && account.accessKeys().stream()
            .anyMatch(key -> key.enabled() && key.scope().isEmpty() && key.expiresAt().isEmpty());
  }

  private static StoredAccessKey toStoredKey(NewKey key) {
    return new StoredAccessKey(key.id(), key.sealedSecret(), true);
  }

  private void requireNewKey(NewKey key) {
    if (state.accessKeys().ownerOf(key.id()).isPresent()) {
      throw RefusedException.conflict("accessKeyId", "is taken, try again");
    }
  }

  /**
   * Returns the account with this id.
   *
   * @throws RefusedException with {@code NOT_FOUND} if there is none
   */
  public Account requireAccount(String id) {
    return state
        .account(id)
        .orElseThrow(() ->
            RefusedException.notFound("accountId", "there is no such account")
                .remedy("to see all", "account list"));
  }
}
