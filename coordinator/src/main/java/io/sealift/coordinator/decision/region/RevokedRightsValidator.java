package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TextSanitizer;

/**
 * Checks that access keys, shares or regions are already revoked. Used when a user confirms a
 * restore a second time, and lists rights to revoke in {@code except}. A repeated confirmation
 * revokes only suspended rights, so it must fail if a listed right still works.
 */
record RevokedRightsValidator(ClusterState state) {
  /**
   * Refuses the command unless the named access key, share or region is suspended or revoked. The
   * name has the format of {@link SuspendedRight#name}.
   */
  void requireInactive(String name) {
    if (!isWithdrawn(name)
        && SuspendedRight.all(state).stream().noneMatch(right -> right.name().equals(name))) {
      throw RefusedException.conflict(
          "except",
          "no restore waits for a confirmation, and \"%s\" is not withdrawn; check the name, or withdraw it with its own command"
              .formatted(TextSanitizer.of(name)));
    }
  }

  boolean isWithdrawn(String name) {
    String[] parts = name.split(":", -1);
    String lastPart = parts[parts.length - 1];
    if (name.startsWith(Webhook.ID_PREFIX) && parts.length == 1) {
      // A removed webhook leaves no record.
      return state.find(Webhook.KIND + name).isEmpty();
    }
    if (parts.length == 1) {
      return state.accessKeys().ownerOf(lastPart).flatMap(state::account).stream()
          .flatMap(account -> account.accessKeys().stream())
          .anyMatch(key -> key.id().equals(lastPart) && !key.enabled());
    }
    if (parts[0].equals("region")) {
      return state.find(Region.class, Region.KIND + lastPart).filter(Region::isRemoved).isPresent();
    }
    return state.find(Account.class, Account.KIND + lastPart).isPresent()
        && isUnshared(parts[0], name);
  }

  private boolean isUnshared(String object, String name) {
    String[] path = object.split("/", -1);
    if (path.length != 2 || path[1].isEmpty()) {
      return state
          .image(object)
          .filter(image -> hasNoShare(Share.Subject.of(image.imageId()), name))
          .isPresent();
    }
    return state
        .find(Account.class, Account.KIND + path[0])
        .map(owner -> new ImageNameId(owner.accountId(), path[1]))
        .filter(nameId -> state.names().numbers(nameId).findAny().isPresent())
        .filter(nameId -> hasNoShare(Share.Subject.of(nameId), name))
        .isPresent();
  }

  private boolean hasNoShare(Share.Subject subject, String name) {
    return Share.under(state, subject).stream()
        .noneMatch(share -> SuspendedRight.SuspendedShare.nameOf(share).equals(name));
  }
}
