package io.sealift.agent.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.agent.store.StoreAcceptanceTracker.Verdict;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreIdentityFile;
import io.sealift.model.AgentId;
import io.sealift.model.ClusterId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StoreId;
import io.sealift.protocol.message.DirectiveMessage.StoreAccepted;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.runtime.schedule.SystemRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreIdentityFileTest {
  private static final RegionId NORTH = new RegionId("north");
  private static final RegionId SOUTH = new RegionId("south");
  private static final ClusterId CLUSTER = new ClusterId("cl-1");
  private static final ClusterId OTHER_CLUSTER = new ClusterId("cl-2");
  private static final SnapshotId SNAPSHOT = new SnapshotId("s-1");

  @TempDir Path directory;

  private static StoreIdentityFile open(Path root) throws StoreException {
    return StoreIdentityFile.open(new DirectoryStoreLocation(root), NORTH, new RandomIdSource());
  }

  @Test
  void aStoreKeepsItsIdAndItsCluster() throws Exception {
    Path root = directory.resolve("not/there/yet");
    StoreIdentityFile first = open(root);
    assertThat(first.identity().clusterId()).isEmpty();

    StoreIdentity accepted = new StoreIdentity(first.identity().storeId(), Optional.of(CLUSTER));
    first.recordCluster(accepted);

    assertThat(open(root).identity()).isEqualTo(accepted);
    assertThat(open(directory.resolve("other")).identity()).isNotEqualTo(accepted);
    assertThat(root).isDirectoryNotContaining("glob:**.tmp");
  }

  @Test
  void aStoreBelongsToOneRegion() throws Exception {
    open(directory);
    assertThatThrownBy(() ->
            StoreIdentityFile.open(
                new DirectoryStoreLocation(directory), SOUTH, new RandomIdSource()))
        .hasMessage("cannot use %s as region south's store: it is region north's store", directory);
  }

  @Test
  void aMarkerWithoutANumberIsDamagedUnlessItNamesANewerRelease() throws Exception {
    Path marker = Files.writeString(directory.resolve("store.json"), "{\"format\":\"3.1\"}");
    assertThatThrownBy(() -> open(directory)).hasMessageContaining("is damaged");

    Files.writeString(marker, "{\"format\":\"3.1\",\"needsRelease\":\"99.0.0\"}");
    assertThatThrownBy(() -> open(directory)).hasMessageContaining("needs Sealift 99.0.0");
  }

  @Test
  void aDamagedMarkerIsNotReplaced() throws Exception {
    Files.writeString(directory.resolve("store.json"), "{");
    assertThatThrownBy(() -> open(directory))
        .isInstanceOf(StoreException.class)
        .hasMessageEndingWith(
            "its store.json is damaged; delete that file, accept the store and rebuild the region");
    assertThat(directory.resolve("store.json")).hasContent("{");
  }

  /** An unmounted store must not be taken for one that lost its snapshots. */
  @Test
  void aStoreThatIsUnmountedUnderItsAgentSaysNothing() throws Exception {
    Path root = directory.resolve("store");
    open(root);
    FileStore store = new FileStore(root, 0);
    store.prepare(SNAPSHOT);
    store.commit(SNAPSHOT, new byte[] {1});

    Files.move(root, directory.resolve("away"));
    open(root);
    Files.createDirectory(root.resolve("snapshots"));

    assertThat(store.isMounted()).isFalse();
    for (ThrowingCallable call :
        new ThrowingCallable[] {
          () -> store.manifest(SNAPSHOT),
          () -> store.delete(SNAPSHOT),
          () -> store.prepare(SNAPSHOT),
          () -> store.space()
        }) {
      assertThatThrownBy(call).hasMessage("the region's store is not mounted any more");
    }
    assertThat(root.resolve("snapshots")).isEmptyDirectory();
  }

  @Test
  void anAgentLearnsWhetherItsStoreIsTheRegions() throws Exception {
    StoreIdentity mine = new StoreIdentity(new StoreId("st-1"), Optional.of(CLUSTER));
    StoreAcceptanceTracker acceptance =
        new StoreAcceptanceTracker(SystemRuntime.INSTANCE, NORTH, mine);
    assertThat(acceptance.await(Duration.ZERO)).isEqualTo(Verdict.UNKNOWN);

    acceptance.apply(new StoreAccepted(SOUTH, new StoreId("st-2"), CLUSTER));
    assertThat(acceptance.verdict()).isEqualTo(Verdict.UNKNOWN);

    acceptance.apply(new StoreAccepted(SOUTH, new StoreId("st-2"), OTHER_CLUSTER));
    assertThat(acceptance.verdict()).isEqualTo(Verdict.ANOTHER_CLUSTER);

    acceptance.apply(new StoreAccepted(NORTH, new StoreId("st-3"), OTHER_CLUSTER));
    assertThat(acceptance.verdict()).isEqualTo(Verdict.ANOTHER_STORE);

    acceptance.apply(new StoreAccepted(NORTH, new StoreId("st-1"), OTHER_CLUSTER));
    assertThat(acceptance.await(Duration.ofMinutes(1))).isEqualTo(Verdict.ACCEPTED);
    assertThat(acceptance.identity().clusterId()).contains(OTHER_CLUSTER);
  }

  @Test
  void aStoreOfAnOlderFormatIsNoDamageAndGetsNoNewMarker() throws Exception {
    DirectoryStoreLocation location = new DirectoryStoreLocation(directory);
    Path marker =
        Files.writeString(
            directory.resolve("store.json"),
            "{\"format\":1,\"region\":\"north\",\"storeId\":\"st-1\"}");
    Files.createDirectories(directory.resolve("snapshots/s-unfinished"));
    Files.writeString(
        Files.createDirectories(directory.resolve("snapshots/s-1")).resolve("manifest.json"),
        "{\"manifest\":{\"format\":\"sealift-manifest\",\"version\":1,");
    String refusal = "the store %s has an older data format".formatted(directory);

    assertThatThrownBy(() -> open(directory)).hasMessageStartingWith(refusal);
    Files.delete(marker);
    assertThatThrownBy(() -> location.check(AgentId.of(NORTH, 1))).hasMessageStartingWith(refusal);
    assertThat(directory.toFile().list()).containsExactly("snapshots");
  }

  @Test
  void aNewerMarkerKeepsItsFieldsOrNamesItsRelease() throws Exception {
    Path marker = directory.resolve("store.json");
    Files.writeString(
        marker, "{\"format\":2,\"region\":\"north\",\"storeId\":\"st-1\",\"later\":1}");
    StoreIdentity accepted = new StoreIdentity(new StoreId("st-1"), Optional.of(CLUSTER));

    open(directory).recordCluster(accepted);

    assertThat(open(directory).identity()).isEqualTo(accepted);
    assertThat(marker).content().contains("\"later\":1");
    Files.writeString(marker, "{\"format\":3,\"needsRelease\":\"99.0.0\"}");
    assertThatThrownBy(() -> open(directory))
        .hasMessageStartingWith("the store %s needs Sealift 99.0.0", directory);
  }
}
