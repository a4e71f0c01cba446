package io.sealift.coordinator.policy.catalog;

import static io.sealift.coordinator.TestCommands.addAccessKey;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.command.AccountCommand.CreateAccount;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.AccountCommand.NewKey;
import io.sealift.coordinator.command.CatalogCommand.CancelCopy;
import io.sealift.coordinator.command.CatalogCommand.CreateImage;
import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.ImageChange;
import io.sealift.coordinator.command.CatalogCommand.ModifyImage;
import io.sealift.coordinator.command.CatalogCommand.ShareImage;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.EcsCommands;
import io.sealift.coordinator.decision.EcsCommands.CopyImageRequest;
import io.sealift.coordinator.decision.EcsCommands.ServiceError;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the engine decides of the ECS interface's requests. */
class CatalogTest {
  private final FakeRegions cluster = new FakeRegions();
  private int tokens;

  private CopyImageRequest request(Image image, String region, String name) {
    return new CopyImageRequest(
        image.region().value(),
        image.imageId().value(),
        region,
        Optional.of(name).filter(text -> !text.isEmpty()),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        "token-" + ++tokens);
  }

  private static CopyImageRequest encrypted(CopyImageRequest request, Optional<String> keyId) {
    return new CopyImageRequest(
        request.region(),
        request.imageId(),
        request.targetRegion(),
        request.name(),
        request.description(),
        Optional.of(true),
        keyId,
        request.resourceGroup(),
        request.tags(),
        request.token());
  }

  private String accepted(AccountId account, Command command) {
    CommandOutcome outcome = cluster.command(account, command);
    assertThat(outcome.refusal()).isEmpty();
    return outcome.subject().orElseThrow();
  }

  private void refused(AccountId account, Command command, int status, String code) {
    CommandOutcome outcome = cluster.command(account, command);
    assertThat(EcsCommands.serviceError(command, outcome.refusal().orElseThrow()))
        .isEqualTo(new ServiceError(status, code));
  }

  private static DeleteImage removal(RegionId region, String imageId) {
    return new DeleteImage(Optional.of(region.value()), imageId, SnapshotRetention.KEEP);
  }

  private Image image(String id) {
    return cluster.state.find(Image.class, Image.KIND + id).orElseThrow();
  }

  private Image copied(String jobId) {
    CopyJobId job = new CopyJobId(jobId);
    return cluster.image(cluster.target(job, cluster.job(job).targets().get(0)));
  }

  @Test
  void theSameTokenGivesTheSameImageAndNoOtherRequest() {
    CopyImageRequest request = request(cluster.image(0), SOUTH.value(), "copy");

    String first = accepted(ACME, EcsCommands.copyImage(request));
    String second = accepted(ACME, EcsCommands.copyImage(request));

    assertThat(second).isEqualTo(first);
    refused(
        ACME,
        EcsCommands.copyImage(encrypted(request, Optional.empty())),
        409,
        "InvalidOperation.Conflict");
    assertThat(
            cluster.state.all(CopyJob.class, CopyJob.KIND).stream()
                .filter(job -> job.kind() == JobKind.COPY))
        .hasSize(1);
  }

  private static CreateImageRequest making(Image of, String name, Optional<String> description) {
    return new CreateImageRequest(
        of.region().value(),
        List.of(of.snapshots().get(0).value()),
        Optional.of(name),
        description,
        Optional.empty(),
        Map.of(),
        Traits.NONE,
        "making-token");
  }

  @Test
  void theSameTokenMakesTheSameImageWhateverBecameOfIt() {
    Image source = cluster.image(0);
    CreateImage making = new CreateImage(making(source, "made", Optional.empty()));
    String made = accepted(ACME, making);
    accepted(ACME, new ModifyImage(renamed(image(made), "other")));
    assertThat(accepted(ACME, making)).as("renamed meanwhile").isEqualTo(made);

    accepted(ACME, removal(source.region(), made));
    assertThat(accepted(ACME, making)).as("deleted meanwhile").isEqualTo(made);
    assertThat(cluster.state.find(Image.KIND + made)).isEmpty();
  }

  @Test
  void theIdOfADeletedImageNeverMeansAnImageOfThatName() {
    String deleted = "m-kyu2u2xhirioqud7leon";

    accepted(ACME, new ModifyImage(renamed(cluster.image(0), deleted)));

    assertThat(ImageReference.find(cluster.state, ACME, deleted)).isEmpty();
  }

  private static ImageChange renamed(Image image, String name) {
    return new ImageChange(
        image.region().value(),
        image.imageId().value(),
        Optional.of(name),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  @Test
  void eachTokenOfAJobIsForgottenAfterItsEnd() {
    cluster.agents(SOUTH, 1, 1);
    CopyJobId job =
        cluster.accepted(
            ACME,
            new Command.SubmitCopy(
                FakeRegions.copy(
                    "copy-token", cluster.image(0), FakeRegions.to(SOUTH), FakeRegions.to(WEST))));
    while (cluster.tasks.stream().anyMatch(task -> task.head().region().equals(SOUTH))) {
      TaskMessage next =
          cluster.tasks.stream().filter(task -> task.head().region().equals(SOUTH)).toList().get(0);
      cluster.tasks.remove(next);
      cluster.perform(next);
    }
    Image copied = cluster.image(cluster.target(job, SOUTH));
    accepted(ACME, new CreateImage(making(copied, "made", Optional.empty())));

    cluster.pass(Duration.ofDays(8));
    assertThat(cluster.state.byPrefix(AcceptedRequest.KIND + ACME + "/making-token")).isNotEmpty();

    cluster.agents(WEST, 1, 1);
    cluster.work();
    cluster.pass(Duration.ofDays(8));
    assertThat(cluster.state.byPrefix(AcceptedRequest.KIND)).isEmpty();
  }

  @Test
  void aTokenThatMadeAnImageMakesNoOther() {
    Image source = cluster.image(0);
    accepted(ACME, new CreateImage(making(source, "made", Optional.empty())));
    refused(
        ACME,
        new CreateImage(making(source, "made", Optional.of("described otherwise"))),
        400,
        "IdempotenceParamNotMatch");
    refused(
        ACME,
        new CreateImage(making(source, "other", Optional.empty())),
        400,
        "IdempotenceParamNotMatch");
  }

  @Test
  void theSameTokenMakesNoSecondCopyOfWhatWasDeleted() {
    cluster.agents(SOUTH, 2, 2);
    CopyImageRequest request = request(cluster.image(0), SOUTH.value(), "copy");
    String first = accepted(ACME, EcsCommands.copyImage(request));
    cluster.work();
    String image = copied(first).imageId().value();
    accepted(ACME, removal(SOUTH, image));

    assertThat(accepted(ACME, EcsCommands.copyImage(request))).isEqualTo(first);

    assertThat(cluster.state.find(Image.KIND + image)).isEmpty();
    assertThat(cluster.state.images().count(ACME, SOUTH)).isZero();
  }

  @Test
  void aCopyWithoutANameHasNone() {
    Image source = cluster.image(0);

    Image copy = copied(accepted(ACME, EcsCommands.copyImage(request(source, SOUTH.value(), ""))));

    assertThat(copy.attributes().name()).isEmpty();
    assertThat(copy.attributes().tags()).isEqualTo(source.attributes().tags());
    assertThat(copy.source().orElseThrow().imageId()).isEqualTo(source.imageId());
  }

  @Test
  void modeAndKeyFollowFromTheRequest() {
    Image source = cluster.image(0);
    KeyId key = cluster.key(ACME, SOUTH);

    Image plain =
        copied(accepted(ACME, EcsCommands.copyImage(request(source, SOUTH.value(), "plain"))));
    assertThat(plain.keyReference()).isEqualTo(KeyReference.DEFAULT);
    accepted(ACME, new CancelCopy(SOUTH.value(), plain.imageId().value()));
    CopyImageRequest sealing = request(source, SOUTH.value(), "sealed");
    Image sealed =
        copied(accepted(ACME, EcsCommands.copyImage(encrypted(sealing, Optional.of(key.value())))));
    assertThat(sealed.keyReference()).isEqualTo(KeyReference.of(key));
    CopyImageRequest here = request(source, NORTH.value(), "here");
    assertThat(copied(accepted(ACME, EcsCommands.copyImage(encrypted(here, Optional.empty())))))
        .extracting(Image::keyReference)
        .isEqualTo(KeyReference.SERVICE);
  }

  @Test
  void whatBelongsToOthersIsAsIfItWereNotThere() {
    Image source = cluster.image(0);
    KeyId foreign = cluster.key(BOLD, SOUTH);
    CopyImageRequest request = request(source, SOUTH.value(), "copy");

    refused(BOLD, EcsCommands.copyImage(request), 404, "InvalidImageId.NotFound");
    refused(
        ACME,
        EcsCommands.copyImage(encrypted(request, Optional.of(foreign.value()))),
        404,
        "InvalidParameter.KMSKeyId.NotFound");
    refused(BOLD, removal(NORTH, source.imageId().value()), 404, "InvalidImageId.NotFound");
    Image copy = copied(accepted(ACME, EcsCommands.copyImage(request)));
    refused(
        BOLD,
        new CancelCopy(SOUTH.value(), copy.imageId().value()),
        404,
        "InvalidImageId.NotFound");
  }

  @Test
  void aSourceIsNotRemovedUnderItsCopyAndACancelledCopyLeavesNothing() {
    Image source = cluster.image(0);
    Image copy =
        copied(accepted(ACME, EcsCommands.copyImage(request(source, SOUTH.value(), "copy"))));
    DeleteImage removal = removal(NORTH, source.imageId().value());

    refused(ACME, removal, 403, "OperationDenied.ImageCopying");
    accepted(ACME, new CancelCopy(SOUTH.value(), copy.imageId().value()));

    assertThat(cluster.state.find(Image.KIND + copy.imageId())).isEmpty();
    assertThat(copy.snapshots())
        .noneMatch(id -> cluster.state.find(Snapshot.KIND + id).isPresent());
    refused(
        ACME,
        new CancelCopy(SOUTH.value(), copy.imageId().value()),
        404,
        "InvalidImageId.NotFound");
    accepted(ACME, removal);
    assertThat(source.snapshots())
        .allMatch(id -> cluster.state.find(Snapshot.KIND + id).isPresent());
  }

  private void administrator(AccountId id) {
    Account account =
        new Account(
            id,
            AccountRole.ADMINISTRATOR,
            List.of(new StoredAccessKey("ak-" + id, "sealed", true)),
            cluster.now);
    cluster.state.apply(account.key(), account);
  }

  @Test
  void aSharedImageIsCopiedInItsRegionUnderANewDataKey() {
    administrator(ACME);
    accepted(
        ACME,
        new CreateAccount(BOLD.value(), AccountRole.OPERATOR, new NewKey("ak-bold", "sealed")));
    Image source = cluster.image(0);
    accepted(
        ACME,
        new ShareImage(NORTH.value(), source.imageId().value(), List.of(BOLD.value()), List.of()));

    Image copy =
        copied(accepted(BOLD, EcsCommands.copyImage(request(source, NORTH.value(), "mine"))));

    assertThat(copy.account()).isEqualTo(BOLD);

    refused(
        BOLD,
        EcsCommands.copyImage(request(source, SOUTH.value(), "far")),
        403,
        "OperationDenied.SameRegionOnly");
  }

  @Test
  void onlyAdministratorsMakeAccountsAndTheLastKeyStays() {
    administrator(ACME);
    CreateAccount creation =
        new CreateAccount(BOLD.value(), AccountRole.OPERATOR, new NewKey("ak-bold", "sealed"));
    accepted(ACME, creation);

    refused(ACME, creation, 409, "OperationConflict");
    refused(BOLD, addAccessKey(BOLD, new NewKey("ak-more", "x")), 403, "Forbidden.RAM");
    refused(ACME, addAccessKey(BOLD, new NewKey("ak-acme", "x")), 409, "OperationConflict");
    for (KeyChange change : List.of(KeyChange.DISABLE, KeyChange.DELETE)) {
      refused(ACME, new ChangeAccessKey(ACME.value(), "ak-acme", change), 409, "OperationConflict");
    }
    accepted(ACME, addAccessKey(ACME, new NewKey("ak-next", "sealed")));
    accepted(ACME, new ChangeAccessKey(ACME.value(), "ak-acme", KeyChange.DELETE));
    assertThat(cluster.state.accessKeys().ownerOf("ak-acme")).isEmpty();
  }
}
