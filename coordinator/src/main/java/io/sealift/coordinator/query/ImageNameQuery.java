package io.sealift.coordinator.query;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.coordinator.state.index.ImageIndex.Relation;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.runtime.json.JsonFlag;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The filters and paging for an alphabetical list of image names.
 *
 * @param name the exact name
 * @param search a part of the name, of a label, or of an image's id or tag; or the beginning of a
 *     digest
 * @param owner the account's own names (default), or those with an image that is shared with it
 * @param versions 1 to 100000; how many of the newest versions each name shows, besides the
 *     candidate and the latest of each region. By default, all
 * @param version shows only this version, and the candidate if this version waits for it. Leaves
 *     out the hosts
 * @param allAccounts adds the names of all other accounts, as their owners see them; only for
 *     administrators
 */
public record ImageNameQuery(
    Optional<String> name,
    Optional<TextSearch> search,
    Optional<Relation> owner,
    Optional<Integer> versions,
    Optional<Integer> version,
    @JsonFlag boolean allAccounts,
    @JsonUnwrapped PageRequest page) {

  private static final int MAX_VERSIONS = 100_000;

  public ImageNameQuery {
    if (versions.filter(count -> count < 1 || count > MAX_VERSIONS).isPresent()) {
      throw new IllegalArgumentException("versions: must be 1 to 100000, not " + versions.get());
    }
    if (version.isPresent() && versions.isPresent()) {
      throw new IllegalArgumentException("version: cannot be used with versions");
    }
  }

  /**
   * Returns the account that determines which details of an image name are visible: the name's
   * owner when listing all accounts, and otherwise the caller.
   */
  AccountId viewer(AccountId caller, ImageNameId nameId) {
    return allAccounts ? nameId.account() : caller;
  }

  private List<ImageNameId> unfiltered(ClusterState state, AccountId account) {
    boolean wantsOwn = owner.orElse(Relation.OWN) == Relation.OWN;
    if (!allAccounts) {
      return wantsOwn ? state.names().of(account) : shared(state, account);
    }
    Stream<AccountId> others =
        state.all(Account.class, Account.KIND).stream()
            .map(Account::accountId)
            .filter(accountId -> !accountId.equals(account));
    return (wantsOwn ? Stream.concat(Stream.of(account), others) : others)
        .flatMap(accountId -> state.names().of(accountId).stream())
        .toList();
  }

  List<ImageNameId> select(
      ClusterState state, AccountId account, Optional<ImageNameScopeFilter> scope) {
    List<ImageNameId> nameIds = unfiltered(state, account);
    if (name.isEmpty() && search.isEmpty() && scope.isEmpty()) {
      return nameIds;
    }
    return nameIds.stream()
        .filter(id -> name.isEmpty() || name.get().equals(id.name()))
        .filter(id -> scope.isEmpty() || scope.get().shows(new ImageVersions(state, id, account)))
        .filter(id ->
            search.isEmpty()
                || matchesSearch(new ImageVersions(state, id, viewer(account, id)), search.get()))
        .toList();
  }

  private static List<ImageNameId> shared(ClusterState state, AccountId account) {
    return state.images().regions().stream()
        .flatMap(region ->
            state
                .images()
                .seenBy(account, region, Set.of(Relation.SHARED), EnumSet.allOf(ImageStatus.class))
                .stream())
        .map(image -> image.version().nameId())
        .distinct()
        .sorted(Comparator.comparing(ImageNameId::name).thenComparing(ImageNameId::account))
        .toList();
  }

  private static boolean matchesSearch(ImageVersions versions, TextSearch search) {
    return versions
        .newestFirst()
        .anyMatch(version ->
            version.label().filter(search::matches).isPresent()
                || versions
                    .images(version.id())
                    .anyMatch(image ->
                        ImageQuery.matchesSearch(
                            versions.state(), image.seenBy(versions.viewer()), search)));
  }
}
