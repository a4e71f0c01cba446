package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.engine.GenerationFence;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Restore;
import io.sealift.model.EngineGeneration;
import io.sealift.protocol.message.MessageFormatException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** Facts about a journal or its backup, collected from its records. Confined to one thread. */
public final class JournalSummary {
  private final GenerationFence fence = new GenerationFence();
  private final Map<String, String> unreadable = new TreeMap<>();

  /**
   * The journal keys that had an unreadable record. Such a record stops a coordinator's replay,
   * even if a later record replaces it.
   */
  private final Set<String> fatalKeys = new HashSet<>();

  private final Map<String, Account> accounts = new HashMap<>();
  private final Map<String, Region> regions = new TreeMap<>();
  private @Nullable Instant createdAt;
  private boolean unconfirmed;

  JournalSummary() {}

  /**
   * Adds the next journal record to the summary, and passes it to the {@code onValidRecord}
   * callback. Skips records of an outdated engine generation, as coordinators do.
   */
  void read(
      String key,
      byte @Nullable [] value,
      Headers headers,
      BiConsumer<String, Optional<Entity>> onValidRecord) {
    Optional<Entity> entity = decode(key, value);
    try {
      if (!fence.accepts(JournalCodec.generation(headers), entity)) {
        return;
      }
    } catch (MessageFormatException e) {
      unreadable.put(key, String.valueOf(e.getMessage()));
      fatalKeys.add(key);
      return;
    }
    if (entity.orElse(null) instanceof Account account
        && account.accountId().equals(Account.FIRST_ADMINISTRATOR)) {
      createdAt = account.createdAt();
    } else if (entity.orElse(null) instanceof Region region) {
      regions.put(key, region);
    } else if (key.equals(Restore.KEY)) {
      unconfirmed = entity.orElse(null) instanceof Restore restore && !restore.confirmed();
    }
    if (entity.orElse(null) instanceof Account account) {
      accounts.put(key, account);
    } else {
      accounts.remove(key);
    }
    onValidRecord.accept(key, entity);
  }

  private Optional<Entity> decode(String key, byte @Nullable [] value) {
    if (!fatalKeys.contains(key)) {
      unreadable.remove(key);
    }
    try {
      return JournalCodec.decode(value);
    } catch (MessageFormatException e) {
      unreadable.put(key, String.valueOf(e.getMessage()));
    }
    // Unknown fields and types are tolerated, because coordinators skip them too.
    try {
      return JournalCodec.decodeLeniently(value);
    } catch (MessageFormatException e) {
      fatalKeys.add(key);
      return Optional.empty();
    }
  }

  /**
   * Describes a journal record that this Sealift version cannot read, or returns empty if there is
   * none.
   */
  Optional<String> unreadable() {
    return unreadable.entrySet().stream()
        .findFirst()
        .map(first -> "record %s (%s)".formatted(first.getKey(), first.getValue()));
  }

  public EngineGeneration generation() {
    return fence.current();
  }

  /**
   * Returns when the cluster was first started. A restore preserves this time; a start with an
   * empty journal resets it.
   */
  public Optional<Instant> createdAt() {
    return Optional.ofNullable(createdAt);
  }

  public List<Region> regions() {
    return regions.values().stream().filter(region -> !region.isRemoved()).toList();
  }

  public boolean isUnconfirmed() {
    return unconfirmed;
  }

  /**
   * Whether these keys belong to this journal's cluster: they decrypt at least one access key
   * secret in the journal, or the journal has none.
   */
  public boolean canDecryptWith(SecretSealer sealer) {
    return sealer.matchesAccounts(accounts.values());
  }
}
