package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.AccessKeyUse;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.JobState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the account and the running jobs of each access key. Disabled keys are included.
 */
public final class AccessKeyIndex {
  private final Map<String, AccountId> owners = new HashMap<>();
  private final Set<AccountId> producerAccounts = new HashSet<>();
  private final Set<AccountId> accountsWithExpiringKeys =
      new TreeSet<>(Comparator.comparing(AccountId::value));
  private final Map<String, Set<String>> runningJobs = new TreeMap<>();
  private final EntityLookup state;

  AccessKeyIndex(EntityLookup state) {
    this.state = state;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof Account account) {
      account.accessKeys().forEach(key -> owners.remove(key.id(), account.accountId()));
      producerAccounts.remove(account.accountId());
      accountsWithExpiringKeys.remove(account.accountId());
    }
    if (after instanceof Account account) {
      account.accessKeys().forEach(key -> owners.put(key.id(), account.accountId()));
      if (account.accessKeys().stream().anyMatch(Account.StoredAccessKey::isKafkaProducer)) {
        producerAccounts.add(account.accountId());
      }
      if (account.accessKeys().stream().anyMatch(key -> key.expiresAt().isPresent())) {
        accountsWithExpiringKeys.add(account.accountId());
      }
    }
    if (before instanceof CopyJob job && job.state() == JobState.RUNNING) {
      job.accessKeyId().ifPresent(key -> removeRunningJob(key, job));
    }
    if (after instanceof CopyJob job && job.state() == JobState.RUNNING) {
      job.accessKeyId()
          .ifPresent(key -> runningJobs.computeIfAbsent(key, id -> new TreeSet<>()).add(job.key()));
    }
  }

  private void removeRunningJob(String accessKeyId, CopyJob job) {
    runningJobs.computeIfPresent(
        accessKeyId, (id, jobs) -> jobs.remove(job.key()) && jobs.isEmpty() ? null : jobs);
  }

  /** Returns the access keys on which a running job depends. They may have been deleted. */
  public List<String> withRunningJobs() {
    return List.copyOf(runningJobs.keySet());
  }

  /** Returns the running jobs that depend on the access key. */
  public List<CopyJob> runningJobsOf(String accessKeyId) {
    return runningJobs.getOrDefault(accessKeyId, Set.of()).stream()
        .flatMap(key -> state.find(CopyJob.class, key).stream())
        .toList();
  }

  public Optional<AccountId> ownerOf(String accessKeyId) {
    return Optional.ofNullable(owners.get(accessKeyId));
  }

  /** Returns the access key with this id, whichever account owns it. */
  public Optional<Account.StoredAccessKey> find(String accessKeyId) {
    return ownerOf(accessKeyId)
        .flatMap(owner -> state.find(Account.class, Account.KIND + owner))
        .flatMap(account -> account.accessKey(accessKeyId));
  }

  /**
   * Whether decisions may rest on the records of this access key. That is true until the key is
   * disabled, is deleted or has expired, and also while a restore has only suspended it.
   */
  public boolean isValid(String accessKeyId) {
    return find(accessKeyId).filter(this::isInUse).filter(key -> !key.expired()).isPresent();
  }

  /** Whether this access key exists, and has a scope. */
  public boolean isScoped(String accessKeyId) {
    return find(accessKeyId).flatMap(Account.StoredAccessKey::scope).isPresent();
  }

  /** Whether decisions may rest on a host's report. */
  public boolean isValid(FollowingHost host) {
    return host.accessKeyId().map(this::isValid).orElse(true);
  }

  /** Whether the access key is enabled, or only suspended by a restore. */
  public boolean isInUse(Account.StoredAccessKey key) {
    return key.enabled() || state.find(SuspendedRight.AccessKey.key(key.id())).isPresent();
  }

  /** Returns the accounts that have an access key with an expiry date. */
  public List<AccountId> withExpiringKeys() {
    return List.copyOf(accountsWithExpiringKeys);
  }

  /**
   * Returns the accounts that have an access key for a Kafka producer. The set is a live view,
   * valid only until the state changes.
   */
  public Set<AccountId> withProducers() {
    return Collections.unmodifiableSet(producerAccounts);
  }

  /**
   * Whether this use of an access key should be written to the journal. It is skipped if the
   * recorded last use is less than {@link AccessKeyUse#PRECISION} earlier or later. Comparing in
   * both directions lets a wrong future timestamp be corrected.
   */
  public boolean isNewUse(String accessKeyId, Instant at) {
    return ownerOf(accessKeyId).isPresent()
        && AccessKeyUse.last(state, accessKeyId)
            .filter(lastUse ->
                Duration.between(lastUse, at).abs().compareTo(AccessKeyUse.PRECISION) < 0)
            .isEmpty();
  }
}
