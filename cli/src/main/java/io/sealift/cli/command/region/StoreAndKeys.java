package io.sealift.cli.command.region;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.api.KeyRingCondition;
import io.sealift.api.Open;
import io.sealift.api.RegionJson;
import io.sealift.cli.terminal.Printout;
import io.sealift.cli.terminal.Wording;
import io.sealift.client.ApiJson;
import io.sealift.client.report.Amounts;
import io.sealift.copy.Counted;
import io.sealift.protocol.StoreStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Words for the store and the key protection of a region, as the REST API shows it. */
public final class StoreAndKeys {
  private StoreAndKeys() {}

  /** Returns the kind and the health, as in {@code S3, ok}. */
  public static String store(RegionJson region) {
    return region.storeMissing()
        ? "missing"
        : region.store().map(store -> kindAndHealth(store.kind(), store.problem())).orElse("-");
  }

  /** Returns the kind and the health, as in {@code Vault, unavailable}. */
  public static String keys(RegionJson region) {
    return region.keyRing().is(KeyRingCondition.IN_ORDER)
        ? region.keyProtection().map(keys -> kindAndHealth(keys.kind(), keys.problem())).orElse("-")
        : Wording.constant(region.keyRing());
  }

  private static String kindAndHealth(Open<?> kind, Optional<String> problem) {
    String name =
        switch (kind.text()) {
          case "S3" -> "S3";
          case "VAULT" -> "Vault";
          default -> Wording.constant(kind);
        };
    return name + (problem.isPresent() ? ", unavailable" : ", ok");
  }

  /** Returns the free or total bytes of a store. Only a running agent knows them. */
  public static String space(RegionJson region, long bytes) {
    if (region.agents() == 0) {
      return "-";
    }
    return bytes == StoreStatus.UNLIMITED_BYTES ? "no limit" : Amounts.bytes(bytes);
  }

  /** Prints each problem with advice, and the images that Vault does not protect yet. */
  public static void printWarnings(JsonNode region, String program, Printout printout) {
    String name = region.path("region").asText();
    JsonNode store = region.path("store");
    JsonNode keys = region.path("keyProtection");
    if (store.has("problem")) {
      printout.line(
          "Warning: the store of region %s is unavailable: %s. Copies wait. %s"
              .formatted(
                  name,
                  store.get("problem").asText(),
                  store.path("kind").asText().equals("S3")
                      ? "Check the S3 server."
                      : "Check its disk."));
    }
    if (keys.has("problem")) {
      printout.line(
          "Warning: the keys of region %s are unavailable: %s. %s"
              .formatted(
                  name,
                  keys.get("problem").asText(),
                  keys.path("kind").asText().equals("VAULT")
                      ? "Copies wait. Check that Vault is unsealed, and that the agents' token is"
                          + " valid."
                      : "Check the agent's keys.* settings."));
    }
    long images = keys.path("unprotectedImages").asLong();
    long disks = keys.path("unprotectedSnapshots").asLong();
    if (disks > 0) {
      printout.line(
          "Warning: region %1$s has %2$s (%3$s) that Vault does not protect yet. Copy each: %4$s image copy IMAGE --to %1$s=service --name NEW_NAME (name its own key, if it has one). Then: %4$s image delete IMAGE --region %1$s"
              .formatted(
                  name, Counted.of(images, "older image"), Counted.of(disks, "disk"), program));
    }
    for (JsonNode image : keys.path("examples")) {
      printout.line(
          "  unprotected: %s (%s) of account %s"
              .formatted(
                  image.path("name").asText(),
                  image.path("imageId").asText(),
                  image.path("owner").asText()));
    }
  }

  // Until the last caller takes records.
  public static String store(JsonNode json) {
    try {
      return store(ApiJson.decode(json, RegionJson.class));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static String keys(JsonNode json) {
    try {
      return keys(ApiJson.decode(json, RegionJson.class));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static String space(JsonNode json, String field) {
    try {
      return space(ApiJson.decode(json, RegionJson.class), json.path(field).asLong());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
