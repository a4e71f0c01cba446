package io.sealift.coordinator.policy;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.config.ConfigType;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A setting that gives the default transfer mode of copies, imports and exports. It applies to one
 * account, to one link, or, without either, to all transfers.
 */
public record TransferModeSetting(
    Optional<AccountId> account, Optional<Link> link, TransferMode transfer) {
  /** The source's region and the target's region. For an import or export, both are the same. */
  public record Link(RegionId from, RegionId to) {}

  public static final ConfigType<TransferModeSetting> TYPE =
      new ConfigType<>("MODE, ACCOUNT=MODE or REGION>REGION=MODE", TransferModeSetting::parse);

  private static final ConfigType<TransferMode> MODE = ConfigType.oneOf(TransferMode.class);

  private static TransferModeSetting parse(String text) {
    int equalsIndex = text.indexOf('=');
    TransferMode transfer = parseMode(text.substring(equalsIndex + 1));
    if (equalsIndex < 0) {
      return new TransferModeSetting(Optional.empty(), Optional.empty(), transfer);
    }
    String scope = text.substring(0, equalsIndex);
    int arrowIndex = scope.indexOf('>');
    return arrowIndex < 0
        ? new TransferModeSetting(Optional.of(new AccountId(scope)), Optional.empty(), transfer)
        : new TransferModeSetting(
            Optional.empty(),
            Optional.of(
                new Link(
                    new RegionId(scope.substring(0, arrowIndex)),
                    new RegionId(scope.substring(arrowIndex + 1)))),
            transfer);
  }

  /**
   * Reads {@code auto}, {@code plain}, {@code compact} or {@code full}.
   *
   * @throws IllegalArgumentException for another text; the message names the valid ones
   */
  static TransferMode parseMode(String text) {
    return MODE.parser().apply(text);
  }

  boolean appliesTo(AccountId owner, RegionId from, RegionId to) {
    return account.filter(id -> !id.equals(owner)).isEmpty()
        && link.filter(configuredLink -> !configuredLink.equals(new Link(from, to))).isEmpty();
  }

  public Stream<RegionId> regions() {
    return link.stream()
        .flatMap(configuredLink -> Stream.of(configuredLink.from(), configuredLink.to()));
  }
}
