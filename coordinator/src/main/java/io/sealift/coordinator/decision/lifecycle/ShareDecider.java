package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.catalog.ImageChangeValidator;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Share.Subject;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;

/**
 * Decides the commands about shares, and emits an event for each change. Refuses to remove a share
 * if a broader share would still give the receiver access to one of its images.
 */
public record ShareDecider(DecisionContext context) implements Decider {
  /**
   * Adds and removes shares, and returns the shared name, version or image id.
   *
   * @throws RefusedException if the owner has no such image, a receiver is invalid, or an image
   *     would have too many shares
   */
  public String change(AccountId owner, ImageVersionCommand.ChangeShares command) {
    return change(ImageReference.requireOwn(state(), owner, command.image()), command);
  }

  private String change(ImageReference reference, ImageVersionCommand.ChangeShares command) {
    ImageVersions versions = new ImageVersions(state(), reference.versions().id());
    AccountId owner = versions.id().account();
    command
        .remove()
        .forEach(
            name -> ImageChangeValidator.requireRecipient(state(), owner, "removeAccounts", name));
    if (reference.image().isPresent()) {
      return changeImage(reference.image().get(), command.add(), command.remove());
    }
    Optional<VersionId> version = reference.explicitVersion(command.image());
    Subject subject = version.map(Subject::of).orElse(Subject.of(versions.id()));
    List<Image> images =
        state().names().coveredBy(subject).flatMap(id -> state().image(id).stream()).toList();
    // Unsharing an image name also unshares its versions and their images.
    command.remove().forEach(name -> remove(subject, name));
    images.forEach(image -> changeImage(image, List.of(), command.remove()));
    for (String name : command.add()) {
      if (add(subject, owner, name)) {
        images.forEach(image ->
            ImageChangeValidator.requireWithinShareLimit(
                policy().catalog(), state().shares().of(image).size()));
      }
    }
    return version.map(VersionId::toString).orElse(versions.id().name());
  }

  /**
   * Ends a share at its receiver's request, and returns the name, version or image id.
   *
   * @throws RefusedException if the receiver cannot see the image, or with {@code INVALID} if it
   *     owns the image
   */
  public String drop(AccountId receiver, String image) {
    ImageReference reference = ImageReference.require(state(), receiver, image);
    if (reference.versions().id().account().equals(receiver)) {
      throw RefusedException.invalid(
          "imageId", "%s is your own image; name the accounts that lose it".formatted(image));
    }
    return change(
        reference,
        new ImageVersionCommand.ChangeShares(image, List.of(), List.of(receiver.value())));
  }

  /**
   * Adds and removes the shares of one image, and returns the image's id. A request without
   * accounts is a no-op, regardless of the image's state.
   *
   * @throws RefusedException if {@link ImageChangeValidator#checkShare} refuses the request
   */
  public String changeImage(AccountId owner, CatalogCommand.ShareImage request) {
    Image image = ImageChangeValidator.checkShare(state(), policy().catalog(), owner, request);
    Subject subject = Subject.of(image.imageId());
    ImageChangeValidator.limitToOneCall(request.remove()).forEach(name -> remove(subject, name));
    ImageChangeValidator.limitToOneCall(request.add()).forEach(name -> add(subject, owner, name));
    return image.imageId().value();
  }

  private String changeImage(Image image, List<String> add, List<String> remove) {
    return changeImage(
        image.account(),
        new CatalogCommand.ShareImage(
            image.region().value(), image.imageId().value(), add, remove));
  }

  /**
   * Shares a name, version or image with an account. Returns false if that share exists already.
   */
  private boolean add(Subject subject, AccountId owner, String name) {
    Share share =
        new Share(
            ids().next(),
            subject,
            ImageChangeValidator.requireRecipient(state(), owner, "addAccounts", name),
            now());
    if (state().find(share.key()).isPresent()) {
      return false;
    }
    changes().remove(new SuspendedRight.SuspendedShare(share).key());
    changes().put(share);
    changes().emit(events().share("added", state(), share));
    return true;
  }

  /**
   * Ends the account's shares of a name, version or image. That includes a suspended share, because
   * the confirmation of a restore would bring it back.
   */
  private void remove(Subject subject, String account) {
    Share.withSuspended(state(), subject).stream()
        .filter(share -> share.account().value().equals(account))
        .filter(share -> subject.number().isEmpty() || share.subject().equals(subject))
        .forEach(share -> {
          new RevocationLog(context).recordShare(share);
          end(share);
        });
  }

  /**
   * Removes an image name's shares that no longer cover any image. Otherwise they would be
   * invisible in listings, yet give access to future images of that name.
   */
  void endUnused(ImageNameId nameId) {
    Share.withSuspended(state(), Subject.of(nameId)).stream()
        .filter(share -> state().names().coveredBy(share.subject()).findAny().isEmpty())
        .forEach(this::end);
  }

  /**
   * Ends all shares of an image. Must be called before the removal of the image, because the events
   * name its version.
   */
  void endAll(ImageId imageId) {
    Share.withSuspended(state(), Subject.of(imageId)).forEach(this::end);
  }

  /** Removes a share, even if it is suspended. */
  public void end(Share share) {
    changes().remove(share.key());
    changes().remove(new SuspendedRight.SuspendedShare(share).key());
    changes().emit(events().share("removed", state(), share));
  }
}
