package io.sealift.coordinator.engine;

import static io.sealift.coordinator.TestCommands.submitImport;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.AccountId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.message.CopyRequestBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SpaceCheckingCommandSenderTest {
  private static final Command IMPORT =
      submitImport(
          new ImportRequest(
              "t-1",
              "a",
              "web",
              Optional.empty(),
              List.of(TestDigests.disk(1, "disk")),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              false,
              Optional.empty()));
  private static final Command DELETION =
      new DeleteImage(Optional.empty(), "m-1", SnapshotRetention.DELETE);

  private static final TraceParent TRACE = new TraceParent("1".repeat(32), "2".repeat(16), false);

  private static final Command COPY =
      new Command.SubmitCopy(
          CopyRequestBuilder.builder().requestToken("t").region("a").targets(List.of()).build());

  private final List<Command> sent = new ArrayList<>();
  private Optional<String> shortage = Optional.empty();
  private final CommandSender commands =
      new SpaceCheckingCommandSender(
          (account, trace, command, accessKeyId, conditions) -> {
            sent.add(command);
            return CompletableFuture.completedFuture(
                new CommandOutcome("c", Optional.of("done"), Optional.empty(), Instant.EPOCH));
          },
          () -> shortage,
          () -> Instant.EPOCH);

  private CommandOutcome send(Command command) {
    return commands.send(new AccountId("ann"), TRACE, command).join();
  }

  @Test
  void newDataIsRefusedOnlyWhileADiskIsFull() {
    assertThat(send(COPY).subject()).contains("done");

    shortage = Optional.of("the disk is full");
    assertThat(send(COPY).refusal())
        .hasValueSatisfying(refusal -> {
          assertThat(refusal.code()).isEqualTo(Refusal.Code.NO_SPACE);
          assertThat(refusal.message()).contains("the disk is full; free some space");
        });
  }

  @Test
  void whatMakesRoomIsNeverRefused() {
    shortage = Optional.of("the disk is full");

    assertThat(send(DELETION).subject()).contains("done");
  }

  @Test
  void theEngineLearnsOfAFullDiskWithEachImport() {
    send(IMPORT);
    shortage = Optional.of("the disk is full");
    send(IMPORT);

    assertThat(sent)
        .map(command -> ((Command.SubmitImport) command).noRoom().map(Refusal::code))
        .containsExactly(Optional.empty(), Optional.of(Refusal.Code.NO_SPACE));
  }
}
