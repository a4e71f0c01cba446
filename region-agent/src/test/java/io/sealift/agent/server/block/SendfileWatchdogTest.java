package io.sealift.agent.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.SnapshotId;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SendfileWatchdogTest {

  private final Vertx vertx = Vertx.vertx();
  private final Context loop = vertx.getOrCreateContext();
  private final SendfileWatchdog watch = new SendfileWatchdog();
  private final List<String> suspects = new ArrayList<>();

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  private void second() {
    watch.checkForHangs((snapshot, segment) -> suspects.add(snapshot + "/" + segment));
  }

  @Test
  void aFileThatBlocksItsEventLoopIsSuspectedOnce() {
    CompletableFuture<Boolean> disk = new CompletableFuture<>();
    watch.begin(new SnapshotId("s-ended"), 0, loop).run();
    var _ = watch.begin(new SnapshotId("s-1"), 7, loop);
    loop.runOnContext(nothing -> disk.join());

    IntStream.range(0, 3 * SendfileWatchdog.MAX_BLOCKED_SECONDS).forEach(each -> second());
    disk.complete(true);

    assertThat(suspects).containsExactly("s-1/7");
  }

  @Test
  void aSlowClientDoesNotMakeTheFileSuspect() {
    var _ = watch.begin(new SnapshotId("s-1"), 7, loop);

    for (int each = 0; each < 3 * SendfileWatchdog.MAX_BLOCKED_SECONDS; each++) {
      second();
      CompletableFuture<Boolean> turned = new CompletableFuture<>();
      loop.runOnContext(nothing -> turned.complete(true));
      turned.join();
    }

    assertThat(suspects).isEmpty();
  }
}
