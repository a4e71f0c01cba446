package io.sealift.coordinator.policy.catalog;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static io.sealift.protocol.api.ImageStatus.AVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.alibaba.rpc.AlibabaProduct;
import io.sealift.coordinator.alibaba.rpc.RpcErrorMapper;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.command.AccountCommand.CreateGroup;
import io.sealift.coordinator.command.AccountCommand.DeleteGroup;
import io.sealift.coordinator.command.CatalogCommand.ShareImage;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.RosStackCommand.CreateStack;
import io.sealift.coordinator.command.RosStackCommand.DeleteStack;
import io.sealift.coordinator.command.RosStackCommand.KeptImages;
import io.sealift.coordinator.command.RosStackCommand.OnFailure;
import io.sealift.coordinator.command.RosStackCommand.StackRequest;
import io.sealift.coordinator.command.RosStackCommand.UpdateStack;
import io.sealift.coordinator.decision.EcsCommands.ServiceError;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.batch.EngineClock;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.RosStack.Rollback;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Stacks: one image to several regions, watched under one name. */
class StackTest {
  private final FakeRegions cluster = new FakeRegions();
  private final Image source = cluster.image(0, 1);
  private int tokens;

  private StackRequest request(String name, CopyTargetRequest... targets) {
    return request(name, OnFailure.ROLL_BACK, Optional.empty(), targets);
  }

  private StackRequest request(
      String name, OnFailure onFailure, Optional<String> stackGroup, CopyTargetRequest... targets) {
    return new StackRequest(
        name,
        FakeRegions.copy("token-" + ++tokens, source, targets),
        Map.of("team", "web"),
        stackGroup,
        Optional.empty(),
        onFailure,
        Map.of("ImageId", "m-1", "DestinationImageName", "copy"),
        Optional.empty());
  }

  private RosStack created(StackRequest request) {
    CommandOutcome outcome = cluster.command(ACME, new CreateStack(request));
    assertThat(outcome.refusal()).isEmpty();
    return stack(outcome.subject().orElseThrow()).orElseThrow();
  }

  private Optional<RosStack> stack(String id) {
    return cluster.state.find(RosStack.class, RosStack.KIND + id);
  }

  private void refused(AccountId account, Command command, int status, String code) {
    CommandOutcome outcome = cluster.command(account, command);
    RpcException error =
        RpcErrorMapper.of(AlibabaProduct.ROS, "CreateStack", outcome.refusal().orElseThrow());
    assertThat(new ServiceError(error.status(), error.code()))
        .isEqualTo(new ServiceError(status, code));
  }

  private void agents() {
    cluster.agents(SOUTH, 2, 2);
    cluster.agents(WEST, 2, 2);
  }

  @Test
  void aStackIsOneJobWithATargetForEachDestination() {
    String key = cluster.key(ACME, WEST).value();

    RosStack stack =
        created(request("everywhere", to(SOUTH), to(WEST, Optional.of(true), Optional.of(key))));

    CopyJob job = cluster.job(stack.jobId());
    assertThat(job.targets()).containsExactly(SOUTH, WEST);
    assertThat(cluster.target(job.jobId(), SOUTH).keyReference()).isEqualTo(KeyReference.DEFAULT);
    assertThat(cluster.target(job.jobId(), WEST).keyReference().value()).isEqualTo(key);
  }

  @Test
  void aStackStaysUntilItIsDeletedAndIsShownAsDeletedForAWhile() {
    agents();
    RosStack stack = created(request("everywhere", to(SOUTH), to(WEST)));
    cluster.work();
    assertThat(cluster.job(stack.jobId()).state()).isEqualTo(JobState.SUCCEEDED);
    Image image = cluster.image(cluster.target(stack.jobId(), SOUTH));
    cluster.pass(Duration.ofDays(31));
    assertThat(stack(stack.stackId())).contains(stack);

    DeleteStack delete = new DeleteStack(NORTH.value(), stack.stackId(), KeptImages.ALL);
    cluster.done(ACME, delete);
    cluster.done(ACME, delete);

    cluster.pass(Duration.ofMinutes(14));
    assertThat(stack(stack.stackId()).map(RosStack::isDeleted)).contains(true);
    assertThat(EngineClock.resume(cluster.state, Instant.EPOCH, 0).advanceTo(0, true))
        .as("a new owner does not show the stack for longer")
        .isEqualTo(cluster.now.minus(Duration.ofMinutes(14)));
    cluster.pass(Duration.ofMinutes(2));
    assertThat(stack(stack.stackId())).isEmpty();
    assertThat(cluster.state.image(image.imageId())).contains(image);
  }

  @Test
  void onlyTheTimeoutAndTheRollbackOfACompleteStackCanChange() {
    agents();
    RosStack stack = created(request("everywhere", to(SOUTH)));
    UpdateStack update =
        new UpdateStack(
            NORTH.value(),
            stack.stackId(),
            Optional.of(90),
            Optional.of(OnFailure.KEEP),
            stack.parameters(),
            Optional.empty());
    refused(ACME, update, 409, "ActionInProgress");
    cluster.work();

    cluster.done(ACME, update);

    RosStack updated = stack(stack.stackId()).orElseThrow();
    assertThat(updated.timeoutMinutes()).contains(90);
    assertThat(updated.rollback()).isEmpty();
    for (Map<String, String> given : List.of(Map.of("ImageId", "m-2"), Map.of("ImageId", "m-1"))) {
      UpdateStack other =
          new UpdateStack(
              NORTH.value(),
              stack.stackId(),
              Optional.empty(),
              Optional.empty(),
              given,
              Optional.empty());
      refused(ACME, other, 400, "StackValidationFailed");
    }
  }

  @Test
  void aStackThatDidNotSucceedStaysUntilItIsDeleted() {
    agents();
    RosStack stack =
        created(request("everywhere", OnFailure.KEEP, Optional.empty(), to(SOUTH), to(WEST)));
    cancel(stack, WEST);
    cluster.work();

    cluster.pass(Duration.ofHours(1));

    assertThat(cluster.job(stack.jobId()).state()).isEqualTo(JobState.PARTIALLY_SUCCEEDED);
    assertThat(stack(stack.stackId())).isPresent();
    cluster.done(ACME, new DeleteStack(NORTH.value(), stack.stackId(), KeptImages.ALL));
    assertThat(stack(stack.stackId()).map(RosStack::isDeleted)).contains(true);
    assertThat(cluster.image(cluster.target(stack.jobId(), SOUTH)).status()).isEqualTo(AVAILABLE);
  }

  private void cancel(RosStack stack, RegionId region) {
    cluster.done(
        ACME, new Command.ControlJob(stack.jobId(), Optional.of(region), Command.Action.CANCEL));
  }

  private void fail(RosStack stack, RegionId region) {
    TaskMessage prepare =
        cluster
            .all(TaskMessage.PrepareTarget.class)
            .filter(task -> task.head().jobId().equals(stack.jobId()))
            .filter(task -> task.head().region().equals(region))
            .findFirst()
            .orElseThrow();
    cluster.tasks.remove(prepare);
    cluster.fail(prepare, FailureCode.KEY_DISABLED);
  }

  @Test
  void oneCopyThatFailsTakesTheOthersBack() {
    agents();
    RosStack stack = created(request("everywhere", to(SOUTH), to(WEST)));
    fail(stack, WEST);
    cluster.work();
    assertThat(cluster.image(cluster.target(stack.jobId(), SOUTH)).status()).isEqualTo(AVAILABLE);

    cluster.pass(Duration.ofMinutes(1));
    cluster.pass(Duration.ofHours(1));

    assertThat(cluster.state.all(Image.class, Image.KIND)).containsExactly(source);
    assertThat(stack(stack.stackId()).flatMap(RosStack::rollback)).contains(Rollback.DONE);
  }

  @Test
  void oneCopyThatIsCancelledEndsThoseThatRun() {
    RosStack stack = created(request("everywhere", to(SOUTH), to(WEST)));
    cancel(stack, WEST);

    cluster.pass(Duration.ofMinutes(1));

    assertThat(cluster.job(stack.jobId()).state()).isEqualTo(JobState.CANCELLED);
    assertThat(cluster.state.all(Image.class, Image.KIND)).containsExactly(source);
    assertThat(stack(stack.stackId()).flatMap(RosStack::rollback)).contains(Rollback.DONE);
  }

  @Test
  void aCopyThatOthersUseIsNotTakenBack() {
    Account bold = TestAccounts.account(BOLD, AccountRole.OPERATOR);
    cluster.state.apply(bold.key(), bold);
    agents();
    RosStack stack = created(request("everywhere", to(SOUTH), to(WEST)));
    fail(stack, WEST);
    cluster.work();
    Image copy = cluster.image(cluster.target(stack.jobId(), SOUTH));
    cluster.done(
        ACME,
        new ShareImage(SOUTH.value(), copy.imageId().value(), List.of(BOLD.value()), List.of()));

    cluster.pass(Duration.ofMinutes(1));

    assertThat(cluster.state.all(Image.class, Image.KIND)).containsExactlyInAnyOrder(source, copy);
    cluster.done(
        ACME,
        new ShareImage(SOUTH.value(), copy.imageId().value(), List.of(), List.of(BOLD.value())));
    cluster.pass(Duration.ofMinutes(1));
    assertThat(cluster.state.all(Image.class, Image.KIND)).contains(copy);
  }

  @Test
  void whatASucceededStackMadeIsNeverTakenBack() {
    agents();
    RosStack stack = created(request("everywhere", to(SOUTH), to(WEST)));
    cluster.work();

    cluster.pass(Duration.ofMinutes(1));

    assertThat(cluster.state.all(Image.class, Image.KIND)).hasSize(3);
    assertThat(stack(stack.stackId()).flatMap(RosStack::rollback)).contains(Rollback.ON_FAILURE);
  }

  @Test
  void aStackIsInAGroupOfItsAccount() {
    refused(
        ACME,
        new CreateStack(request("none", OnFailure.KEEP, Optional.of("rg-none"), to(SOUTH))),
        404,
        "InvalidResourceGroup.NotFound");
    cluster.done(ACME, new CreateGroup("rg-web", "web"));

    RosStack stack =
        created(request("everywhere", OnFailure.KEEP, Optional.of("rg-web"), to(SOUTH)));

    assertThat(stack.resourceGroup()).contains("rg-web");
    assertThat(cluster.image(cluster.target(stack.jobId(), SOUTH)).attributes().resourceGroup())
        .isEmpty();
    refused(ACME, new DeleteGroup("rg-web"), 409, "OperationConflict");
  }

  @Test
  void aDeletedStackTakesItsImagesAlong() {
    agents();
    RosStack stack = created(request("everywhere", to(SOUTH), to(WEST)));
    refused(
        BOLD,
        new DeleteStack(NORTH.value(), stack.stackId(), KeptImages.NONE),
        404,
        "StackNotFound");

    cluster.done(ACME, new DeleteStack(NORTH.value(), stack.stackId(), KeptImages.NONE));

    assertThat(cluster.job(stack.jobId()).state()).isEqualTo(JobState.CANCELLED);
    assertThat(cluster.state.all(Image.class, Image.KIND)).containsExactly(source);
    RosStack another = created(request("everywhere", to(SOUTH)));
    cluster.work();
    cluster.done(ACME, new DeleteStack(NORTH.value(), another.stackId(), KeptImages.NONE));
    assertThat(cluster.state.all(Image.class, Image.KIND)).containsExactly(source);
  }

  @Test
  void copiesThatTakeLongerThanTheyMayAreEnded() {
    StackRequest request = request("everywhere", to(SOUTH));
    RosStack stack =
        created(
            new StackRequest(
                request.name(),
                request.copy(),
                Map.of(),
                Optional.empty(),
                Optional.of(10),
                request.onFailure(),
                Map.of(),
                Optional.empty()));

    cluster.pass(Duration.ofMinutes(11));

    assertThat(cluster.job(stack.jobId()).state()).isEqualTo(JobState.CANCELLED);
    assertThat(stack(stack.stackId())).isPresent();
  }

  @Test
  void manyStacksExpireInLimitedStepsWithoutAPause() {
    for (int i = 0; i <= EnginePolicy.STACK_BATCH_SIZE; i++) {
      RosStack stack = created(request("stack-" + i, to(SOUTH)));
      cluster.done(ACME, new DeleteStack(NORTH.value(), stack.stackId(), KeptImages.ALL));
    }

    cluster.pass(Duration.ofMinutes(16));

    assertThat(cluster.state.byPrefix(RosStack.KIND)).hasSize(1);
    cluster.pass(Duration.ZERO);
    assertThat(cluster.state.byPrefix(RosStack.KIND)).isEmpty();
  }

  @Test
  void aCopyThatIsRetriedAfterTheTimeoutGoesOn() {
    agents();
    StackRequest request = request("everywhere", OnFailure.KEEP, Optional.empty(), to(SOUTH));
    RosStack stack =
        created(
            new StackRequest(
                request.name(),
                request.copy(),
                Map.of(),
                Optional.empty(),
                Optional.of(10),
                OnFailure.KEEP,
                Map.of(),
                Optional.empty()));
    fail(stack, SOUTH);
    cluster.pass(Duration.ofDays(30));

    cluster.done(
        ACME, new Command.ControlJob(stack.jobId(), Optional.empty(), Command.Action.RETRY));
    cluster.pass(Duration.ofMinutes(1));

    assertThat(cluster.job(stack.jobId()).state()).isEqualTo(JobState.RUNNING);
    agents();
    cluster.work();
    assertThat(cluster.job(stack.jobId()).state()).isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void theSameTokenGivesTheSameStack() {
    StackRequest request = request("everywhere", to(SOUTH));
    RosStack stack = created(request);

    assertThat(created(request)).isEqualTo(stack);
    refused(ACME, new CreateStack(request("everywhere", to(WEST))), 409, "StackExists");
  }

  @Test
  void whatIsWrongIsRefusedBeforeAnythingIsCopied() {
    CopyTargetRequest sealedWithoutKey = to(WEST, Optional.of(true), Optional.of("key-none"));

    refused(ACME, new CreateStack(request("-", to(SOUTH))), 400, "StackValidationFailed");
    refused(ACME, new CreateStack(request("none")), 400, "StackValidationFailed");
    refused(
        ACME,
        new CreateStack(request("twice", to(SOUTH), to(SOUTH))),
        400,
        "StackValidationFailed");
    refused(
        ACME,
        new CreateStack(request("key", to(SOUTH), sealedWithoutKey)),
        404,
        "InvalidParameter.KMSKeyId.NotFound");
    refused(BOLD, new CreateStack(request("foreign", to(SOUTH))), 404, "InvalidImageId.NotFound");
    assertThat(cluster.state.all(RosStack.class, RosStack.KIND)).isEmpty();
    assertThat(cluster.state.all(Image.class, Image.KIND)).containsExactly(source);
  }

  @Test
  void anAccountHasALimitedNumberOfStacks() {
    agents();
    for (int i = 0; i < 200; i++) {
      RosStack stack = created(request("stack-" + i, to(SOUTH)));
      cluster.done(ACME, new DeleteStack(NORTH.value(), stack.stackId(), KeptImages.NONE));
      cluster.work();
    }
    refused(ACME, new CreateStack(request("more", to(SOUTH))), 400, "StackValidationFailed");

    cluster.pass(Duration.ofMinutes(16));
    created(request("more", to(SOUTH)));
  }
}
