package io.sealift.coordinator.decision;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.command.CatalogCommand.CreateSnapshotRequest;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.DeletionLog;
import io.sealift.coordinator.decision.lifecycle.HoldDecider;
import io.sealift.coordinator.decision.lifecycle.ImageRemover;
import io.sealift.coordinator.decision.lifecycle.RevocationLog;
import io.sealift.coordinator.decision.lifecycle.ShareDecider;
import io.sealift.coordinator.decision.version.VersionReleaseDecider;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.policy.account.AccountCommandValidator;
import io.sealift.coordinator.policy.catalog.CreateImageValidator;
import io.sealift.coordinator.policy.catalog.ImageChangeValidator;
import io.sealift.coordinator.policy.catalog.KeyChangeValidator;
import io.sealift.coordinator.policy.catalog.TagChangeValidator;
import io.sealift.coordinator.policy.copy.SnapshotRequestValidator;
import io.sealift.coordinator.policy.retention.DeletionValidator;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RequestToken;
import io.sealift.protocol.api.Build;
import java.util.List;
import java.util.Optional;

/** Decides commands about images, snapshots, tags, aliases and accounts. */
record CatalogDecider(DecisionContext context) implements Decider {
  String decide(AccountId account, CatalogCommand command) {
    return switch (command) {
      case CatalogCommand.CreateSnapshot create -> createSnapshot(account, create.request());
      case CatalogCommand.CreateImage create -> createImage(account, create.request());
      case CatalogCommand.CancelCopy cancel -> {
        Image image = DeletionValidator.requireCancellableCopy(state(), account, cancel);
        lifecycle()
            .cancel(state().target(new TargetId(image.jobId(), image.region())).orElseThrow());
        yield image.imageId().value();
      }
      case CatalogCommand.DeleteImage delete -> deleteImage(account, delete);
      case CatalogCommand.AddHold add -> new HoldDecider(context).add(account, add);
      case CatalogCommand.RemoveHold remove -> new HoldDecider(context).remove(account, remove);
      case CatalogCommand.DeleteSnapshot delete -> deleteSnapshot(account, delete);
      case CatalogCommand.ModifyImage modify -> modifyImage(account, modify.change());
      case CatalogCommand.ShareImage share -> new ShareDecider(context).changeImage(account, share);
      case CatalogCommand.ModifySnapshot modify ->
          apply(new SnapshotRequestValidator(state(), account).modify(modify));
      case CatalogCommand.ChangeTags tags ->
          apply(new TagChangeValidator(state(), account).change(tags));
      case CatalogCommand.JoinGroup join ->
          apply(new TagChangeValidator(state(), account).moveToGroup(join));
      case CatalogCommand.PutAlias put ->
          apply(new KeyChangeValidator(state(), account).putAlias(put));
      case CatalogCommand.DeleteAlias delete ->
          apply(new KeyChangeValidator(state(), account).deleteAlias(delete));
      case CatalogCommand.ProtectKey protect ->
          apply(new KeyChangeValidator(state(), account).protect(protect));
      case CatalogCommand.KeepIntervalText keep ->
          apply(new KeyChangeValidator(state(), account).keepIntervalText(keep));
    };
  }

  String decide(AccountId caller, AccountCommand command) {
    String subject = apply(planChange(caller, command));
    if (command instanceof AccountCommand.ChangeAccessKey key) {
      new RevocationLog(context)
          .recordAccessKey(key.accessKeyId(), key.change() != AccountCommand.KeyChange.ENABLE);
    }
    return subject;
  }

  private CatalogChange planChange(AccountId caller, AccountCommand command) {
    return switch (command) {
      case AccountCommand.CreateAccount create ->
          new AccountCommandValidator(state(), caller).create(create, now());
      case AccountCommand.AddAccessKey add ->
          new AccountCommandValidator(state(), caller).addKey(add);
      case AccountCommand.RecordKeyUses uses -> AccountCommandValidator.recordUses(state(), uses);
      case AccountCommand.ChangeAccessKey change ->
          new AccountCommandValidator(state(), caller).changeKey(change, now());
      case AccountCommand.AddWebhook add -> {
        new AccountScopedLookup(state(), caller).requireAdministrator();
        yield new CatalogChange(add.webhook().webhookId(), List.of(add.webhook()), List.of());
      }
      case AccountCommand.RemoveWebhook remove -> {
        new AccountScopedLookup(state(), caller).requireAdministrator();
        String key = Webhook.require(state(), remove.webhookId()).key();
        String suspension = new SuspendedRight.SuspendedWebhook(remove.webhookId()).key();
        yield new CatalogChange(
            remove.webhookId(),
            List.of(),
            state().find(suspension).isPresent() ? List.of(key, suspension) : List.of(key));
      }
      case AccountCommand.SaveWebhook save -> {
        Webhook saved = save.appliedTo(Webhook.require(state(), save.webhook().webhookId()));
        yield new CatalogChange(saved.webhookId(), List.of(saved), List.of());
      }
      case AccountCommand.CreateGroup create ->
          new AccountCommandValidator(state(), caller).createGroup(create, now());
      case AccountCommand.DeleteGroup delete ->
          new AccountCommandValidator(state(), caller).deleteGroup(delete);
    };
  }

  private String createImage(AccountId account, CreateImageRequest request) {
    if (jobs().findByToken(account, request.token(), request).isPresent()) {
      return CreateImageValidator.idOf(account, request.token()).value();
    }
    CatalogChange change =
        CreateImageValidator.create(state(), policy().catalog(), account, request, now());
    String imageId = apply(change);
    if (!change.put().isEmpty()) {
      Image image = state().image(imageId).orElseThrow();
      versionLifecycle().imageAdded(image);
      versionLifecycle().imageFinished(image);
    }
    Snapshot systemSnapshot = state().snapshot(request.snapshots().get(0)).orElseThrow();
    jobs().recordToken(account, new RequestToken(request.token()), systemSnapshot.jobId(), request);
    return imageId;
  }

  /**
   * Changes an image's attributes, and returns its id. If its name or its image family (an
   * attribute in the ECS API) changes, the image moves to another version. Deprecating the image
   * withdraws its version.
   */
  private String modifyImage(AccountId account, CatalogCommand.ImageChange change) {
    Optional<Image> before = state().image(change.imageId());
    Optional<Build> previousBuild = before.flatMap(old -> old.build(state()));
    List<Share> shares = before.map(old -> List.copyOf(state().shares().of(old))).orElse(List.of());
    String id = apply(ImageChangeValidator.modify(state(), account, change));
    Image image = state().image(id).orElseThrow();
    if (!image.version().equals(before.orElseThrow().version())) {
      versionLifecycle().imageAdded(image);
      versionLifecycle().imageRemoved(before.get());
      new DeletionLog(context).recordDeletion(before.get(), shares);
      versionLifecycle().withdrawIfBuildWithdrawn(image.version());
    } else if (!image.build(state()).equals(previousBuild)) {
      versionLifecycle().onBuildChanged(image);
    }
    VersionReleaseDecider releases =
        new VersionReleaseDecider(context, new ImageVersions(state(), image.version().nameId()));
    Version version = Version.of(state(), image.version());
    if (ExtendedImageAttributes.of(state(), image.imageId()).status()
        == ExtendedImageAttributes.Status.DEPRECATED) {
      releases.withdraw(version, false);
    } else if (change.status().isPresent()) {
      releases.undoWithdrawal(version);
    }
    return id;
  }

  private String createSnapshot(AccountId account, CreateSnapshotRequest request) {
    CopyJobId jobId =
        jobs()
            .findByToken(account, request.token(), request)
            .orElseGet(() ->
                jobs()
                    .copy(
                        account,
                        new SnapshotRequestValidator(state(), account).create(request),
                        request)
                    .jobId());
    TargetCopy target = state().targets(state().job(jobId).orElseThrow()).get(0);
    return target.snapshots().get(0).value();
  }

  private String deleteImage(AccountId account, CatalogCommand.DeleteImage delete) {
    Image image = DeletionValidator.requireDeletableImage(state(), account, delete);
    new ImageRemover(context).delete(image, delete.snapshots());
    return image.imageId().value();
  }

  private String deleteSnapshot(AccountId account, CatalogCommand.DeleteSnapshot delete) {
    Snapshot snapshot =
        DeletionValidator.requireDeletableSnapshot(state(), account, delete.snapshotId());
    Optional<TargetCopy> creatingTarget = state().openWork().openTargetOf(snapshot.snapshotId());
    if (creatingTarget.isPresent()) {
      lifecycle().cancel(creatingTarget.get());
    } else {
      lifecycle().discard(snapshot.region(), snapshot.snapshotId());
    }
    return snapshot.snapshotId().value();
  }
}
