package io.sealift.cli.command.region;

import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.message.StoreStatus;
import java.util.Optional;

/** Formats the state of a region's store and key protection for tables. */
public final class RegionHealthText {
  private RegionHealthText() {}

  /** Returns the type and health of the region's store, as in {@code S3, ok}. */
  public static String store(RegionJson region) {
    return region.storeMissing()
        ? "missing"
        : region
            .store()
            .map(store ->
                kindAndHealth(
                    store.kind(),
                    store.problem(),
                    store.writeProblem().isPresent() ? "reads only" : "ok"))
            .orElse("unknown");
  }

  /** Returns the type and health of the key ring's protection, as in {@code Vault, unavailable}. */
  public static String keys(RegionJson region) {
    return region.keyRing() == KeyRingCondition.IN_ORDER
        ? region
            .keyProtection()
            .map(protection -> kindAndHealth(protection.kind(), protection.problem(), "ok"))
            .orElse("unknown")
        : DisplayText.constant(region.keyRing());
  }

  private static String kindAndHealth(Enum<?> kind, Optional<String> problem, String healthyText) {
    String name =
        switch (kind.name()) {
          case "S3", "TPM" -> kind.name();
          case "VAULT" -> "Vault";
          default -> DisplayText.constant(kind);
        };
    return name + (problem.isPresent() ? ", unavailable" : ", " + healthyText);
  }

  /**
   * Formats the free or total space of a region's store. Returns "unknown" if the region has no
   * running agent.
   */
  public static String space(RegionJson region, long bytes) {
    if (region.agents() == 0) {
      return "unknown";
    }
    return bytes == StoreStatus.UNLIMITED_BYTES ? "no limit" : QuantityFormat.bytes(bytes);
  }
}
