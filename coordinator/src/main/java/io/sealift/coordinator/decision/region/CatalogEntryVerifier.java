package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.CatalogEntry;
import io.sealift.coordinator.state.cluster.CatalogEntry.ImageDetails;
import io.sealift.model.RegionId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.UntrustedText;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a rebuild trusts the catalogue entry in a manifest. It does if a coordinator has
 * signed the entry, or an administrator has accepted it with {@code --adopt}. Confined to the
 * engine's thread.
 */
final class CatalogEntryVerifier implements Decider {
  /**
   * The highest version number that an unsigned entry may claim. Real version numbers stay far
   * below it, and it keeps a forged entry from using up more than a tenth of the number range.
   */
  private static final int MAX_UNSIGNED_NUMBER = 100_000_000;

  /**
   * How far in the future the creation times in an unsigned catalogue entry may lie. The limit is
   * generous, because the coordinator that wrote them might have had a wrong clock.
   */
  private static final Duration MAX_FUTURE_SKEW = Duration.ofDays(3_650);

  private final DecisionContext context;
  private final RegionId region;
  private final List<String> idsToAdopt;
  private boolean foundUnsigned;

  CatalogEntryVerifier(DecisionContext context, RegionId region, Operation.Rebuild rebuild) {
    this.context = context;
    this.region = region;
    this.idsToAdopt = new ArrayList<>(rebuild.adopt());
    this.foundUnsigned = rebuild.foundUnsigned();
  }

  @Override
  public DecisionContext context() {
    return context;
  }

  /**
   * Returns the ids of the unsigned catalogue entries that the administrator has accepted with
   * {@code --adopt}, and that the rebuild has not found yet.
   */
  List<String> idsToAdopt() {
    return idsToAdopt;
  }

  boolean adoptsAll() {
    return idsToAdopt.contains(RecoveryApi.Rebuild.ALL);
  }

  /**
   * Whether this rebuild has refused an unsigned catalogue entry that an administrator could accept
   * with {@code --adopt}.
   */
  boolean foundUnsigned() {
    return foundUnsigned;
  }

  /** Returns the line of the rebuild's report that explains how to adopt unsigned entries. */
  String advice() {
    return Remedy.of(
            "if you trust this region, adopt them all",
            "rebuild",
            "--region",
            region,
            "--adopt",
            RecoveryApi.Rebuild.ALL)
        .appendTo("some entries are not signed: they are forged, or secrets.key was replaced");
  }

  /**
   * Returns empty if a coordinator has signed the catalogue entry, or an administrator has adopted
   * it. Otherwise returns why it is refused, as text for the rebuild's report.
   */
  Optional<String> verify(SerializedCatalogEntry catalogEntry, CatalogEntry entry) {
    if (CatalogEntry.isSigned(catalogEntry, context.verifier(), region)) {
      return Optional.empty();
    }
    Optional<VersionId> version = entry.image().map(ImageDetails::version);
    String claim =
        "no coordinator has signed that it is %s of account %s"
            .formatted(
                version.map(VersionId::toString).map(UntrustedText::value).orElse("a snapshot"),
                entry.owner());
    if (!isPlausible(entry)) {
      return Optional.of(claim + ", and its number or time is impossible");
    }
    // Derive the id from the entry's content, so that the region cannot change the entry between an
    // administrator's review and approval.
    String id =
        "e-"
            + Hashes.sha256Hex(catalogEntry.value().getBytes(StandardCharsets.UTF_8))
                .substring(0, 32);
    if (idsToAdopt.remove(id) || adoptsAll()) {
      return Optional.empty();
    }
    foundUnsigned = true;
    return Optional.of(
        Remedy.of("to adopt it", "rebuild", "--region", region, "--adopt", id).appendTo(claim));
  }

  private boolean isPlausible(CatalogEntry entry) {
    return entry.image().stream().allMatch(image -> image.version().number() <= MAX_UNSIGNED_NUMBER)
        && Stream.of(
                Optional.of(entry.createdAt()),
                entry.image().map(ImageDetails::createdAt),
                entry.image().flatMap(ImageDetails::versionCreatedAt))
            .flatMap(Optional::stream)
            .allMatch(
                at -> !at.isBefore(Instant.EPOCH) && at.isBefore(now().plus(MAX_FUTURE_SKEW)));
  }
}
