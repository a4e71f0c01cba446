package io.sealift.coordinator.decision;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.command.CatalogCommand.CreateSnapshotRequest;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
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
import io.sealift.coordinator.state.Snapshot;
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
    if (command instanceof CatalogCommand.CreateSnapshot create) {
      return createSnapshot(account, create.request());
    } else if (command instanceof CatalogCommand.CreateImage create) {
      return createImage(account, create.request());
    } else if (command instanceof CatalogCommand.CancelCopy cancel) {
      Image image = DeletionValidator.requireCancellableCopy(state(), account, cancel);
      lifecycle().cancel(state().target(new TargetId(image.jobId(), image.region())).orElseThrow());
      return image.imageId().value();
    } else if (command instanceof CatalogCommand.DeleteImage delete) {
      return deleteImage(account, delete);
    } else if (command instanceof CatalogCommand.AddHold add) {
      return new HoldDecider(context).add(account, add);
    } else if (command instanceof CatalogCommand.RemoveHold remove) {
      return new HoldDecider(context).remove(account, remove);
    } else if (command instanceof CatalogCommand.DeleteSnapshot delete) {
      return deleteSnapshot(account, delete);
    } else if (command instanceof CatalogCommand.ModifyImage modify) {
      return modifyImage(account, modify.change());
    } else if (command instanceof CatalogCommand.ShareImage share) {
      return new ShareDecider(context).changeImage(account, share);
    }
    return apply(planChange(account, command));
  }

  private CatalogChange planChange(AccountId account, CatalogCommand command) {
    if (command instanceof CatalogCommand.ModifySnapshot modify) {
      return new SnapshotRequestValidator(state(), account).modify(modify);

    } else if (command instanceof CatalogCommand.ChangeTags tags) {
      return new TagChangeValidator(state(), account).change(tags);
    } else if (command instanceof CatalogCommand.JoinGroup join) {
      return new TagChangeValidator(state(), account).moveToGroup(join);
    } else if (command instanceof CatalogCommand.PutAlias put) {
      return new KeyChangeValidator(state(), account).putAlias(put);
    } else if (command instanceof CatalogCommand.DeleteAlias delete) {
      return new KeyChangeValidator(state(), account).deleteAlias(delete);
    } else if (command instanceof CatalogCommand.ProtectKey protect) {
      return new KeyChangeValidator(state(), account).protect(protect);
    } else if (command instanceof CatalogCommand.KeepIntervalText keep) {
      return new KeyChangeValidator(state(), account).keepIntervalText(keep);
    }
    throw new IllegalStateException("no such command: " + command.getClass().getSimpleName());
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
    if (command instanceof AccountCommand.CreateAccount create) {
      return new AccountCommandValidator(state(), caller).create(create, now());
    } else if (command instanceof AccountCommand.AddAccessKey add) {
      return new AccountCommandValidator(state(), caller).addKey(add);
    } else if (command instanceof AccountCommand.RecordKeyUses uses) {
      return AccountCommandValidator.recordUses(state(), uses);
    } else if (command instanceof AccountCommand.ChangeAccessKey change) {
      return new AccountCommandValidator(state(), caller).changeKey(change);
    } else if (command instanceof AccountCommand.AddWebhook add) {
      new AccountScopedLookup(state(), caller).requireAdministrator();
      return new CatalogChange(add.webhook().webhookId(), List.of(add.webhook()), List.of());
    } else if (command instanceof AccountCommand.RemoveWebhook remove) {
      new AccountScopedLookup(state(), caller).requireAdministrator();
      String key = Webhook.require(state(), remove.webhookId()).key();
      return new CatalogChange(remove.webhookId(), List.of(), List.of(key));
    } else if (command instanceof AccountCommand.SaveWebhook save) {
      Webhook saved = save.appliedTo(Webhook.require(state(), save.webhook().webhookId()));
      return new CatalogChange(saved.webhookId(), List.of(saved), List.of());
    } else if (command instanceof AccountCommand.CreateGroup create) {
      return new AccountCommandValidator(state(), caller).createGroup(create, now());
    }
    return new AccountCommandValidator(state(), caller)
        .deleteGroup((AccountCommand.DeleteGroup) command);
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
    String id = apply(ImageChangeValidator.modify(state(), account, change));
    Image image = state().image(id).orElseThrow();
    if (!image.version().equals(before.orElseThrow().version())) {
      versionLifecycle().imageAdded(image);
      versionLifecycle().imageRemoved(before.get());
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
      releases.release(version, false);
    }
    return id;
  }

  private String createSnapshot(AccountId account, CreateSnapshotRequest request) {
    CopyJobId jobId =
        jobs()
            .findByToken(account, request.token(), request)
            .orElseGet(
                () ->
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
