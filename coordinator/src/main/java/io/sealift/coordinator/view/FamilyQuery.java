package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sealift.api.ImageStatus;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyId;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.ImageIndex.Relation;
import io.sealift.copy.AccountId;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Selects families and a page. They are ordered by name.
 *
 * @param name the exact name
 * @param search a part of the name, of a label, or of an image's id or tag; or the beginning of a
 *     digest
 * @param owner the account's own families (default), or those with an image that is shared with it
 * @param versions 1 to 100000; how many of the newest versions each family shows, besides the
 *     candidate and the latest of each region. By default, all
 * @param allAccounts adds the families of all other accounts, as their owners see them; only for
 *     administrators
 */
public record FamilyQuery(
    Optional<String> name,
    Optional<TextSearch> search,
    Optional<Relation> owner,
    Optional<Integer> versions,
    Optional<Boolean> allAccounts,
    @JsonUnwrapped ListPage page) {

  private static final int MOST = 100_000;

  public FamilyQuery {
    if (versions.filter(count -> count < 1 || count > MOST).isPresent()) {
      throw new IllegalArgumentException("versions: must be 1 to 100000, not " + versions.get());
    }
  }

  /** Returns the account for which a family is described. */
  AccountId viewer(AccountId caller, FamilyId family) {
    return allAccounts.orElse(false) ? family.account() : caller;
  }

  private List<FamilyId> unfiltered(ClusterState state, AccountId account) {
    boolean wantsOwn = owner.orElse(Relation.OWN) == Relation.OWN;
    if (!allAccounts.orElse(false)) {
      return wantsOwn ? state.families().of(account) : shared(state, account);
    }
    Stream<AccountId> others =
        state.all(Account.class, Account.KIND).stream()
            .map(Account::accountId)
            .filter(each -> !each.equals(account));
    return Stream.concat(Stream.of(account).filter(any -> wantsOwn), others)
        .flatMap(each -> state.families().of(each).stream())
        .toList();
  }

  List<FamilyId> select(ClusterState state, AccountId account) {
    List<FamilyId> all = unfiltered(state, account);
    if (name.isEmpty() && search.isEmpty()) {
      return all;
    }
    return all.stream()
        .filter(id -> name.isEmpty() || name.get().equals(id.name()))
        .filter(
            id ->
                search.isEmpty()
                    || isFound(new FamilyVersions(state, id, viewer(account, id)), search.get()))
        .toList();
  }

  private static List<FamilyId> shared(ClusterState state, AccountId account) {
    return state.images().regions().stream()
        .flatMap(
            region ->
                state
                    .images()
                    .seenBy(
                        account, region, Set.of(Relation.SHARED), EnumSet.allOf(ImageStatus.class))
                    .stream())
        .map(image -> image.version().family())
        .distinct()
        .sorted(Comparator.comparing(FamilyId::name).thenComparing(FamilyId::account))
        .toList();
  }

  private static boolean isFound(FamilyVersions family, TextSearch search) {
    return family
        .newestFirst()
        .anyMatch(
            version ->
                version.label().filter(search::finds).isPresent()
                    || family
                        .images(version.id())
                        .anyMatch(
                            image ->
                                ImageQuery.isFound(
                                    family.state(), image.seenBy(family.viewer()), search)));
  }
}
