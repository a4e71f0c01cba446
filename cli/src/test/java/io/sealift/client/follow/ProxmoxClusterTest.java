package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes of the imitation of Proxmox follow one image. */
@Tag("gate")
final class ProxmoxClusterTest {
  private ImitatedNode first;
  private ImitatedNode second;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @BeforeEach
  void createCluster(@TempDir Path root) throws Exception {
    first = ImitatedNode.first(root);
    first.useStorage("nas", "nfs", "");
    second = first.second();
  }

  @AfterEach
  void stopPasses() {
    threads.shutdownNow();
  }

  private Future<TemplateReconciler> start(ImitatedNode node) {
    return threads.submit(() -> node.pass(TestSite.image(1, true, 1)));
  }

  /** Leaves an unfinished template of version 1 on the first node. */
  private void firstDies() throws IOException {
    first.site.duringExport = () -> Files.writeString(first.file("run/steps-left"), "0");
    assertThatThrownBy(() -> first.release(1)).hasMessageContaining("exit code 137");
    Files.delete(first.file("run/steps-left"));
  }

  @Test
  void nodesThatShareAStorageShareEachTemplate() throws Exception {
    first.release(1);
    second.release(1, 2);
    first.release(2);
    second.release(3);

    assertThat(first.names()).containsExactlyInAnyOrder("web", "web.v2");
    assertThat(first.site.exports + second.site.exports).isEqualTo(3);
    assertThat(first.volumes()).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"nas", "local-lvm"})
  void aPassWithNothingToDoCallsNoProgramOnEitherNode(String storage) throws Exception {
    first.storage = storage;
    second.storage = storage;
    first.release(1);
    second.release(1);
    List<String> calls = first.calls();

    first.release(1);
    second.release(1);

    assertThat(first.calls()).isEqualTo(calls);
  }

  @Test
  void nodesWithLocalStoragesHaveTheirOwnTemplates() throws Exception {
    first.storage = "local-lvm";
    second.storage = "local-lvm";

    first.release(1);
    second.release(1, 2);

    assertThat(first.names()).containsExactlyInAnyOrder("web", "web", "web.v1");
  }

  @Test
  void aNodeWaitsForTheImportOfAnother() throws Exception {
    Files.createFile(first.file("run/stall"));
    Future<TemplateReconciler> importing = start(first);
    await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(first.file("run/stalled")));
    Future<TemplateReconciler> waiting = start(second);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> second.notes.toString().contains("waiting until node pve1"));

    Files.delete(first.file("run/stall"));

    assertThat(List.of(importing.get(), waiting.get()))
        .allMatch(reconciler -> reconciler.version().isPresent());
    assertThat(first.names()).containsExactly("web");
    assertThat(second.site.exports).isZero();
  }

  @Test
  void nodesThatStartAtOnceMakeOneTemplate() throws Exception {
    Files.createFile(first.file("run/stall-create"));
    Future<TemplateReconciler> one = start(first);
    Future<TemplateReconciler> other = start(second);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> first.calls().stream().filter(call -> call.contains("qm create")).count() == 2);

    Files.delete(first.file("run/stall-create"));

    assertThat(List.of(one.get(), other.get()))
        .allMatch(reconciler -> reconciler.version().isPresent());
    assertThat(first.names()).containsExactly("web");
    assertThat(first.site.exports + second.site.exports).isEqualTo(1);
  }

  @Test
  void otherOptionsOnASharedStorageAreRefused() throws Exception {
    first.release(1);
    second.settings = Map.of("memory", "4096");

    assertThatThrownBy(() -> second.release(1))
        .hasMessageContaining("node pve1 has web:1 on the shared storage with other options");
  }

  @Test
  void nobodyWaitsForTheImportOfANodeThatIsOffline() throws Exception {
    firstDies();
    second.run("qm imitate offline pve1");

    second.release(1);
    first.release(1);

    assertThat(first.names()).containsExactly("web");
  }

  @Test
  void anOldTemplateOfANodeThatIsOfflineStays() throws Exception {
    first.release(1);
    second.release(2);
    second.run("qm imitate offline pve1");

    second.release(3);

    assertThat(second.notes).contains("kept the old template web.v1: its node pve1 is offline");
  }

  @Test
  void aNodeThatIsOfflineHoldsUpNoReleaseAndLosesTheNameWhenItIsBack() throws Exception {
    first.release(1);
    second.run("qm imitate offline pve1");

    second.release(2);
    second.release(2);

    assertThat(second.names()).containsExactly("web", "web");
    assertThat(second.notes).anyMatch(note -> note.contains("until its node pve1 is back"));
    first.release(2);
    assertThat(first.names()).containsExactlyInAnyOrder("web.v1", "web");
  }

  @Test
  void aLinkedCloneOnAnotherNodeKeepsItsTemplate() throws Exception {
    first.keep = 1;
    first.release(1);
    first.run("qm clone %s 200 --name vm".formatted(first.id("web")));
    Files.move(first.configuration("vm"), first.file("etc/pve/nodes/pve2/qemu-server/200.conf"));

    first.release(2);

    assertThat(first.names()).contains("web.v1");
    assertThat(first.tasks()).allMatch(task -> task.endsWith(" OK"));
  }
}
