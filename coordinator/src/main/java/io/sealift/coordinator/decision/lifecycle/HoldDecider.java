package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.retention.HoldValidator;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;

/** Adds and removes the holds of linked disks, and emits an event for each change. */
public record HoldDecider(DecisionContext context) implements Decider {
  private Image requireOwnImage(AccountId account, ImageId imageId) {
    return new AccountScopedLookup(state(), account)
        .requireImage(Optional.empty(), imageId.value());
  }

  /**
   * Adds a hold, and returns its id. Idempotent.
   *
   * @throws RefusedException if the account has no such image, or {@link
   *     HoldValidator#requireAllowed} refuses the hold
   */
  public String add(AccountId account, CatalogCommand.AddHold request) {
    Image image = requireOwnImage(account, request.imageId());
    for (Hold hold : Hold.on(state(), image.imageId())) {
      if (request.equals(
          new CatalogCommand.AddHold(
              hold.imageId(),
              hold.diskId(),
              hold.host(),
              hold.path(),
              request.accessKeyId(),
              request.passphraseKey()))) {
        changes()
            .putIfChanged(hold.withPassphraseKey(request.passphraseKey().or(hold::passphraseKey)));
        return hold.holdId();
      }
    }
    HoldValidator.requireAllowed(state(), image, request);
    Hold hold =
        new Hold(
            "h-" + ids().next(),
            image.imageId(),
            account,
            image.region(),
            request.diskId(),
            request.host(),
            request.path(),
            now(),
            List.of(request.accessKeyId()),
            request.passphraseKey());
    changes().put(hold);
    changes().emit(events().hold("added", hold));
    return hold.holdId();
  }

  /**
   * Removes a hold, and returns its id.
   *
   * @throws RefusedException if the account has no such image, with {@code NOT_FOUND} for an
   *     unknown hold, or with {@code NOT_PERMITTED} if the caller's access key is scoped and is not
   *     the key that added the hold
   */
  public String remove(AccountId account, CatalogCommand.RemoveHold request) {
    Image image = requireOwnImage(account, request.imageId());
    Hold hold =
        state()
            .find(Hold.class, Hold.key(image.imageId(), request.holdId()))
            .orElseThrow(() ->
                RefusedException.notFound(
                    "holdId",
                    "image %s has no hold %s".formatted(image.imageId(), request.holdId())));
    if (!request.scopedKey().map(hold.accessKeys()::contains).orElse(true)) {
      throw RefusedException.notPermitted(
              "holdId", "another access key has added the hold of " + hold.location())
          .remedy(
              "with that key, or a key without a scope",
              "disk detach",
              "--image",
              hold.imageId(),
              "--hold",
              hold.holdId());
    }
    end(hold);
    // A failed copy that has been replaced is kept only while it has holds, so delete it when the
    // last hold is removed.
    if (!image.isFinished()
        && Hold.on(state(), image.imageId()).isEmpty()
        && new ImageVersions(state(), image.version().nameId()).replacement(image).isPresent()) {
      lifecycle().removeImage(image.imageId());
    }
    return request.holdId();
  }

  void end(Hold hold) {
    changes().remove(hold.key());
    changes().emit(events().hold("removed", hold));
  }

  /**
   * Removes the image of a cancelled copy. An image with holds is kept and marked as failed,
   * because linked disks refer to its id.
   */
  void onCopyCancelled(Image image) {
    if (Hold.on(state(), image.imageId()).isEmpty()) {
      lifecycle().removeImage(image.imageId());
    } else {
      changes().put(image.withStatus(ImageStatus.CREATE_FAILED));
    }
  }
}
