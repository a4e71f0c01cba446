package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.decision.lifecycle.ShareDecider;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.policy.account.AccessKeyRecords;
import io.sealift.coordinator.policy.account.AccountCommandValidator;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.HighestUsedVersion;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.Revocations.Entry;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.SignedRevocations;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reapplies revocations that the journal has lost, from the signed lists that a site sends during a
 * rebuild. A list can only take rights away, or undo the effect of an older list. The worst that a
 * hostile site can do is therefore to withhold its list.
 */
public record LostRevocationRestorer(DecisionContext context, RegionId region) implements Decider {
  /**
   * Merges a site's list.
   *
   * @param isOutdated whether the site knows that its list may lack revocations. It then does not
   *     count as a witness that nothing else was revoked
   */
  public void restoreFrom(SignedRevocations proof, boolean isOutdated) {
    if (RebuildScheduler.isAdding(state(), region)
        && context
            .verifier()
            .verifies(SignedRevocations.PURPOSE, proof.text(), proof.signature())) {
      Revocations.parse(proof.text())
          .ifPresent(siteRevocations -> merge(siteRevocations, isOutdated));
    }
  }

  private void merge(Revocations siteRevocations, boolean isOutdated) {
    BatchChanges.Savepoint savepoint = changes().savepoint();
    for (Entry entry : siteRevocations.entries()) {
      Revocations recorded = Revocations.of(state(), siteRevocations.name());
      Optional<Entry> existing = recorded.find(entry.kind(), entry.id());
      boolean isNewer = existing.isEmpty() || existing.get().stamp().isBefore(entry.stamp());
      // The list keeps only its newest entries. Skip an entry so old that it would be dropped at
      // once: a later entry that cancelled it might have been dropped too.
      if (isNewer && recorded.with(entry).entries().contains(entry)) {
        changes()
            .put(
                recorded.with(
                    entry.with(
                        apply(siteRevocations.name(), entry, existing.flatMap(Entry::recovery)))));
      }
    }
    permissions().failUnauthorized(lifecycle(), changes().withLostRights(savepoint));
    // After its comparison, a site may have got its list from the restored journal.
    if (!isOutdated && Restore.awaitsComparison(state(), region)) {
      Restore.of(state()).ifPresent(restore -> changes().putIfChanged(restore.plusWitness(region)));
    }
  }

  /**
   * Applies one entry of a site's signed revocation list. A "revoked" entry revokes its access key,
   * share or build. Any other entry undoes the revocation that an older list has caused, which
   * {@code earlier} describes. Returns what the lists have now revoked for this entry, if anything.
   */
  private Optional<Revocations.Recovery> apply(
      Optional<ImageNameId> name, Entry entry, Optional<Revocations.Recovery> earlier) {
    long journal = JournalRevision.journalEpoch(state());
    Optional<Revocations.Recovery> undoable =
        earlier.filter(recovery -> recovery.journal() == journal);
    if (!entry.revoked()) {
      undoable.ifPresent(any -> undo(name, entry));
      return Optional.empty();
    }
    Optional<String> revokedSubject =
        switch (entry.kind()) {
          case ACCESS_KEY -> disable(entry.id());
          case SHARE -> unshare(name.orElseThrow(), entry.id());
          case BUILD -> withdraw(name.orElseThrow(), entry.build().orElseThrow());
        };
    return revokedSubject
        .map(subject -> new Revocations.Recovery(subject, region, journal))
        .or(() -> undoable);
  }

  private Optional<String> disable(String id) {
    Optional<Account> owner = state().accessKeys().ownerOf(id).flatMap(state()::account);
    if (owner.isEmpty()) {
      // The journal has lost the key, but a store may have brought back what the key imported.
      for (Account account : List.copyOf(state().all(Account.class, Account.KIND))) {
        apply(new AccessKeyRecords(state(), account.accountId(), id).revoke());
      }
      return Optional.empty();
    }
    Account disabled = owner.get().withKeyDisabled(id, now());
    boolean isSuspended = state().find(SuspendedRight.AccessKey.key(id)).isPresent();
    // Skip a key that is already disabled. Never disable the last working administrator key,
    // because a revocation that arrives late must not lock out the administrator.
    if (!isSuspended
        && (disabled.equals(owner.get())
            || !AccountCommandValidator.hasAdministratorAfter(state(), disabled))) {
      return Optional.empty();
    }
    changes().remove(SuspendedRight.AccessKey.key(id));
    changes().putIfChanged(disabled);
    apply(new AccessKeyRecords(state(), disabled.accountId(), id).revoke());
    permissions().failUnauthorized(lifecycle(), List.<Entity>of(owner.get()));
    return Optional.of(id);
  }

  private Optional<String> unshare(ImageNameId name, String id) {
    Share.Subject nameSubject = Share.Subject.of(name);
    Optional<Share> share =
        Stream.concat(
                Stream.of(nameSubject),
                state().names().coveredBy(nameSubject).map(Share.Subject::of))
            .flatMap(subject -> Share.withSuspended(state(), subject).stream())
            .filter(candidate -> candidate.id().equals(id))
            .findAny();
    share.ifPresent(new ShareDecider(context)::end);
    return share.map(SuspendedRight.SuspendedShare::nameOf);
  }

  /**
   * Withdraws again a build that a site's signed list shows as withdrawn. Versions are matched by
   * build, because their numbers might have been reused since. Returns the version as {@code
   * name:number}, or empty if the build was withdrawn already.
   */
  private Optional<String> withdraw(
      ImageNameId name, ImageNameRecord.WithdrawnBuild withdrawnBuild) {
    ImageNameRecord record = ImageNameRecord.of(state(), name);
    if (record.withdrawnAs(withdrawnBuild.build()).findAny().isPresent()) {
      return Optional.empty();
    }
    ImageVersions imageVersions = new ImageVersions(state(), name);
    List<Version> versions =
        imageVersions
            .newestFirst()
            .filter(version ->
                imageVersions
                    .claimedBuilds(version.id())
                    .anyMatch(withdrawnBuild.build()::isSameAs))
            .toList();
    versions.forEach(version -> versionLifecycle().changeStatus(version, Version.Status.WITHDRAWN));
    if (!versions.isEmpty()) {
      return Optional.of(name + ":" + versions.get(0).number());
    }
    // No version has this build now. Record the withdrawal anyway, because another site's rebuild
    // or a new import may bring the build back.
    boolean isTaken =
        imageVersions.find(withdrawnBuild.number()).isPresent()
            || record.hasWithdrawn(withdrawnBuild.number());
    int number = isTaken ? VersionNumbering.next(state(), name).number() : withdrawnBuild.number();
    changes()
        .put(
            record
                .withWithdrawn(number, Stream.of(withdrawnBuild.build()))
                .afterDecision(now(), 0));
    changes()
        .putIfChanged(
            new HighestUsedVersion(name, Math.max(number, HighestUsedVersion.of(state(), name))));
    return Optional.of(name + ":" + number);
  }

  private void undo(Optional<ImageNameId> name, Entry entry) {
    if (entry.build().isPresent()) {
      ImageVersions versions = new ImageVersions(state(), name.orElseThrow());
      for (int number :
          ImageNameRecord.of(state(), versions.id())
              .withdrawnAs(entry.build().get().build())
              .toList()) {
        versions
            .find(number)
            .ifPresent(version ->
                versionLifecycle()
                    .changeStatus(
                        version, ImageNameRecord.of(state(), versions.id()).firstStatus()));
        versionLifecycle().updateWithdrawnBuilds(versions.id().version(number));
      }
      return;
    }
    Optional<Account> owner = state().accessKeys().ownerOf(entry.id()).flatMap(state()::account);
    if (owner.isPresent()) {
      AccountId account = owner.get().accountId();
      // A third site may know of a later revocation, so the key is only suspended again.
      changes()
          .put(
              new SuspendedRight.AccessKey(
                  account, entry.id(), Restore.of(state()).map(Restore::at)));
      apply(new AccessKeyRecords(state(), account, entry.id()).reinstate());
    }
  }
}
