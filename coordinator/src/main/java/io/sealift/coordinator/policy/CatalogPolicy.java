package io.sealift.coordinator.policy;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TransferMode;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The configured settings and limits that requests are validated against.
 *
 * @param inheritance whether a copy inherits the tags of its source
 * @param maxImageBytes {@code CopyImage} refuses larger images; their snapshots can be copied
 *     instead
 * @param maxImages images of one account in one region
 * @param maxShares accounts that one image can be shared with
 * @param encryptedRegions regions that require encryption under a customer or service key; it is
 *     also their default
 * @param transfers the configured transfer modes; the first entry that matches a copy applies, and
 *     the fallback is {@link TransferMode#AUTO}
 */
public record CatalogPolicy(
    TagInheritance inheritance,
    long maxImageBytes,
    int maxImages,
    int maxShares,
    Set<RegionId> encryptedRegions,
    List<TransferModeSetting> transfers) {
  public static final CatalogPolicy DEFAULTS =
      new CatalogPolicy(TagInheritance.INHERITED, 2L << 40, 100_000, 50, Set.of(), List.of());

  /** Whether a copy inherits the tags of its source. */
  public enum TagInheritance {
    INHERITED,
    OWN_ONLY
  }

  public CatalogPolicy {

    encryptedRegions = Set.copyOf(encryptedRegions);
    transfers = List.copyOf(transfers);
  }

  public boolean encrypts(RegionId region) {
    return encryptedRegions.contains(region);
  }

  /**
   * Returns the configured transfer mode for an account and a link. For an import or export, pass
   * its region as both {@code from} and {@code to}.
   */
  public TransferMode transfer(AccountId account, RegionId from, RegionId to) {
    return transfers.stream()
        .filter(setting -> setting.appliesTo(account, from, to))
        .findFirst()
        .map(TransferModeSetting::transfer)
        .orElse(TransferMode.AUTO);
  }

  /**
   * Returns the transfer mode that the user wants, or else the configured default. Refuses a mode
   * that the configuration forbids.
   */
  public TransferMode transfer(
      AccountId account, RegionId from, RegionId to, Optional<TransferMode> requestedMode) {
    TransferMode setting = transfer(account, from, to);
    Optional<String> refusal = requestedMode.flatMap(mode -> mode.refusalUnder(setting));
    if (refusal.isPresent()) {
      throw RefusedException.forbidden("transfer", refusal.get());
    }
    return requestedMode.orElse(setting);
  }
}
