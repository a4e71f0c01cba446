package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RevocationLog;
import io.sealift.coordinator.policy.account.AccessKeyRecords;
import io.sealift.coordinator.policy.account.RevocationEvidence;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.SuspendedRight.SuspendedRegion;
import io.sealift.coordinator.state.SuspendedRight.SuspendedShare;
import io.sealift.coordinator.state.Webhook;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RecoveryApi.Confirmation;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TextSanitizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Ends the suspension of access keys, shares, regions and webhooks after a restore. A right works
 * again only if an administrator names it, or the sites' lists clear it.
 */
record SuspendedRightsDecider(DecisionContext context) implements Decider {
  /**
   * Enables and withdraws the rights that the command names, and leaves the others suspended.
   *
   * @throws RefusedException with {@code NOT_FOUND} for an unknown name, or with {@code INVALID}
   *     for a name in both lists
   */
  void applyNames(Command.ConfirmRestore command) {
    List<SuspendedRight> rights = SuspendedRight.all(state());
    Set<String> except = Set.copyOf(command.except());
    Set<String> enable = Set.copyOf(command.enable().orElse(List.of()));
    if (enable.stream().anyMatch(except::contains)) {
      throw RefusedException.invalid("enable", "names a right that \"except\" names too");
    }
    requireKnownExceptions(except, rights);
    requireKnownRights(enable, rights);
    List<Entity> accountsWithLostRights = new ArrayList<>();
    List<RegionId> regionsToRemove = new ArrayList<>();
    for (SuspendedRight right : rights) {
      if (!except.contains(right.name())) {
        if (isNamed(right, enable)
            && (right instanceof SuspendedRegion || !command.onlyRegions())) {
          reinstate(right);
        }
      } else if (right instanceof SuspendedRegion site) {
        regionsToRemove.add(site.region());
      } else {
        state().account(right.account()).ifPresent(accountsWithLostRights::add);
        withdraw(right);
      }
    }
    // The regions come last, because the removal of a silent one can let the lists clear the rest.
    regionsToRemove.forEach(
        region -> new RegionDecider(context).remove(Region.active(state(), region).orElseThrow()));
    permissions().failUnauthorized(lifecycle(), accountsWithLostRights);
  }

  /** Enables the access keys and shares that the sites' lists clear. */
  void reinstateCleared() {
    SuspendedRight.all(state()).stream()
        .filter(new RevocationEvidence(state())::clears)
        .toList()
        .forEach(this::reinstate);
  }

  private static boolean isNamed(SuspendedRight right, Set<String> names) {
    return names.contains(right.name())
        || names.contains(Confirmation.ALL)
        || (right instanceof SuspendedRegion && names.contains(Confirmation.REGIONS));
  }

  private void requireKnownExceptions(Set<String> except, List<SuspendedRight> rights) {
    Set<String> unknown = new TreeSet<>(except);
    rights.forEach(right -> unknown.remove(right.name()));
    for (Revocations revocations : Revocations.all(state())) {
      for (Revocations.Entry entry : revocations.recovered(state()).toList()) {
        // `except` names a right that is revoked only because a site's list said so. Revoke it with
        // a new timestamp, so that another site's later list cannot make it valid again.
        if (unknown.remove(entry.recovery().orElseThrow().subject())) {
          new RevocationLog(context).renew(revocations.name(), entry);
        }
      }
    }
    // Accept rights that are already revoked. For example, an earlier partial confirmation may have
    // removed a region and its access keys.
    unknown.removeIf(new RevokedRightsValidator(state())::isWithdrawn);
    requireNone("except", unknown);
  }

  /**
   * Also accepts a right that works, or that has been revoked, because a site's list may have
   * arrived since the administrator read the names. A revoked right stays revoked.
   */
  private void requireKnownRights(Set<String> enable, List<SuspendedRight> rights) {
    Set<String> unknown = new TreeSet<>(enable);
    unknown.removeAll(Set.of(Confirmation.ALL, Confirmation.REGIONS));
    rights.forEach(right -> unknown.remove(right.name()));
    state().regions().forEach(region -> unknown.remove(new SuspendedRegion(region).name()));
    state()
        .all(Share.class, Share.KIND)
        .forEach(share -> unknown.remove(SuspendedShare.nameOf(share)));
    Webhook.all(state()).forEach(webhook -> unknown.remove(webhook.webhookId()));
    unknown.removeIf(id -> state().accessKeys().ownerOf(id).isPresent());
    Revocations.all(state()).stream()
        .flatMap(revocations -> revocations.recovered(state()))
        .forEach(entry -> unknown.remove(entry.recovery().orElseThrow().subject()));
    requireNone("enable", unknown);
  }

  private static void requireNone(String field, Set<String> unknown) {
    if (!unknown.isEmpty()) {
      throw RefusedException.notFound(
          field,
          "no access key, share or region \"%s\" is suspended"
              .formatted(TextSanitizer.of(unknown.iterator().next())));
    }
  }

  private void withdraw(SuspendedRight right) {
    changes().remove(right.key());
    if (right instanceof SuspendedShare suspendedShare) {
      new RevocationLog(context).recordShare(suspendedShare.share());
    } else if (right instanceof SuspendedRight.SuspendedWebhook) {
      changes().remove(Webhook.KIND + right.name());
    } else {
      new RevocationLog(context).recordAccessKey(right.name(), true);
      apply(new AccessKeyRecords(state(), right.account(), right.name()).revoke());
    }
  }

  private void reinstate(SuspendedRight right) {
    changes().remove(right.key());
    if (right instanceof SuspendedShare suspendedShare) {
      if (state().find(suspendedShare.share().key()).isEmpty()) {
        changes().put(suspendedShare.share());
        changes().renewRights(suspendedShare.share());
      }
    } else if (right instanceof SuspendedRight.AccessKey) {
      Account account = state().account(right.account()).orElseThrow();
      changes().put(account.withKeyEnabled(right.name(), true));
    }
  }
}
