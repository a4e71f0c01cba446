package io.sealift.coordinator.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.command.Command.SubmitCopy;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Status;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.json.StrictJson;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The same copy through every interface gives the same image, or the same refusal. */
final class EquivalentInterfacesTest {
  private static final SnapshotId OLD_DISK = new SnapshotId("s-old");
  private static final Traits WINDOWS =
      new Traits(
          Optional.of("servers"),
          Optional.of("Windows Server 2022"),
          Optional.of("windows"),
          Optional.of("x86_64"),
          Optional.of("UEFI"),
          Optional.of("BYOL"),
          Optional.of("supported"),
          Optional.of("v2"),
          Optional.of("7"),
          Optional.of("supported"),
          Optional.empty(),
          Optional.empty());

  /** How a request arrives. The console and the command line use REST. */
  enum Way {
    REST,
    KAFKA,
    COPY_IMAGE,
    STACK
  }

  /** What differs between copies. An empty text is not sent. */
  private record Wish(
      String imageId, String region, String encrypt, String keyId, String baseId, String transfer) {
    Wish(String imageId, String region, String encrypt, String keyId) {
      this(imageId, region, encrypt, keyId, "", "");
    }

    String json() {
      String target =
          field("region", region)
              + field("name", "copied")
              + field("description", "a copy")
              + (encrypt.isEmpty() ? "" : "\"encrypt\":%s,".formatted(encrypt))
              + field("keyId", keyId)
              + field("baseId", baseId)
              + "\"tags\":{\"team\":\"web\"}";
      return "{\"requestToken\":\"t-1\",\"region\":\"east\",%s\"targets\":[{%s}]}"
          .formatted(field("imageId", imageId) + field("transfer", transfer), target);
    }

    private static String field(String name, String value) {
      return value.isEmpty() ? "" : "\"%s\":\"%s\",".formatted(name, value);
    }
  }

  /** What a copy has, apart from its ids. */
  private record Copied(Image.Attributes attributes, KeyReference key, Traits traits) {}

  private ApiFixture api;
  private RpcClient rpc;
  private DecidingEngine engine;
  private volatile CommandOutcome last = FakeEngine.accepted("nothing yet");

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    rpc = new RpcClient(api);
    GoodRequests.seed(api.cluster);
    api.cluster.put(new ExtendedImageAttributes(new ImageId("m-1"), Status.CURRENT, WINDOWS));
    engine = new DecidingEngine(api.replica);
    api.engine.decides((account, command) -> {
      CommandOutcome outcome = engine.decide(account, command);
      last = outcome;
      return outcome;
    });
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private Reply send(Way way, Wish wish) throws Exception {
    return switch (way) {
      case REST -> api.post("/v1/jobs", wish.json());
      case KAFKA -> {
        CopyRequest request = StrictJson.mapper().readValue(wish.json(), CopyRequest.class);
        last = engine.decide(FakeJournal.ALICE, new SubmitCopy(request));
        yield new Reply(200, Map.of(), "");
      }
      case COPY_IMAGE ->
          rpc.getSigned(
              "CopyImage",
              "RegionId",
              "east",
              "ImageId",
              wish.imageId(),
              "DestinationRegionId",
              wish.region(),
              "DestinationImageName",
              "copied",
              "DestinationDescription",
              "a copy",
              "Encrypted",
              wish.encrypt(),
              "KMSKeyId",
              wish.keyId(),
              "BaseImageId",
              wish.baseId(),
              "Transfer",
              wish.transfer(),
              "Tag.1.Key",
              "team",
              "Tag.1.Value",
              "web");
      case STACK ->
          rpc.ros(
              "CreateStack",
              "RegionId",
              "east",
              "StackName",
              "copies",
              "TemplateId",
              "copy-images",
              "Parameters.1.ParameterKey",
              "ImageId",
              "Parameters.1.ParameterValue",
              wish.imageId(),
              "Parameters.2.ParameterKey",
              "DestinationImageName",
              "Parameters.2.ParameterValue",
              "copied",
              "Parameters.3.ParameterKey",
              "DestinationDescription",
              "Parameters.3.ParameterValue",
              "a copy",
              "Parameters.4.ParameterKey",
              "Destinations",
              "Parameters.4.ParameterValue",
              "[{\"DestinationRegionId\":\"%s\",\"Encrypted\":\"%s\",\"KMSKeyId\":\"%s\","
                      .formatted(wish.region(), wish.encrypt(), wish.keyId())
                  + "\"BaseImageId\":\"%s\"}]".formatted(wish.baseId()),
              "Parameters.5.ParameterKey",
              "Tag",
              "Parameters.5.ParameterValue",
              "[{\"Key\":\"team\",\"Value\":\"web\"}]",
              "Parameters.6.ParameterKey",
              "Transfer",
              "Parameters.6.ParameterValue",
              wish.transfer());
    };
  }

  private Copied copied() {
    return api.replica.read(state ->
        state.all(Image.class, Image.KIND).stream()
            .filter(image -> image.region().equals(FakeJournal.WEST))
            .map(image ->
                new Copied(
                    image.attributes(),
                    image.keyReference(),
                    ExtendedImageAttributes.of(state, image.imageId()).traits()))
            .findFirst()
            .orElseThrow());
  }

  @Test
  void aCopyHasTheSameAttributesAndTheSameKey() throws Exception {
    for (String encrypt : List.of("", "true")) {
      Map<Way, Copied> copies = new EnumMap<>(Way.class);
      for (Way way : Way.values()) {
        send(way, new Wish("m-1", "west", encrypt, ""));
        assertThat(last.refusal()).as("%s", way).isEmpty();
        copies.put(way, copied());
        engine.takeBack();
      }

      assertThat(copies.values()).containsOnly(copies.get(Way.REST));
      assertThat(copied(copies).traits()).isEqualTo(WINDOWS.ofCopy());
      assertThat(copied(copies).attributes().tags()).containsEntry("team", "web");
    }
  }

  private static Copied copied(Map<Way, Copied> copies) {
    return Optional.ofNullable(copies.get(Way.REST)).orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "m-none,west,'','',NO_SUCH_IMAGE",
    "m-1,moon,'','',UNKNOWN_TARGET_REGION",
    "m-1,west,true,key-none,NO_SUCH_KEY",
    "m-1,west,'',key-1,KEY_WITHOUT_ENCRYPT",
    "m-runs,west,'','',IMAGE_BEING_COPIED"
  })
  void theSameIsRefused(
      String imageId, String region, String encrypt, String keyId, RefusalReason reason)
      throws Exception {
    for (Way way : Way.values()) {
      send(way, new Wish(imageId, region, encrypt, keyId));

      assertThat(last.refusal().orElseThrow().reason()).as("%s", way).isEqualTo(reason);
      assertThat(engine.takeBack()).as("%s", way).isEmpty();
    }
  }

  /** Puts the image m-old with the disk s-old into the west. */
  private void olderVersion() {
    Snapshot like = api.replica.read(state -> state.snapshot("s-alone").orElseThrow());
    api.cluster.put(
        new Snapshot(
            OLD_DISK,
            FakeJournal.WEST,
            like.account(),
            "old",
            like.geometry(),
            like.keyReference(),
            like.status(),
            like.jobId(),
            Optional.empty(),
            like.prepared(),
            Optional.empty(),
            0,
            like.committed(),
            like.createdAt(),
            OLD_DISK,
            TestDigests.of(OLD_DISK),
            Optional.empty(),
            true,
            Optional.empty(),
            Optional.empty()));
    api.cluster.put(
        new Image(
            new ImageId("m-old"),
            FakeJournal.WEST,
            like.account(),
            new Image.Attributes("old", Optional.empty(), Optional.empty(), Map.of()),
            ImageStatus.AVAILABLE,
            like.keyReference(),
            List.of(OLD_DISK),
            like.jobId(),
            Optional.empty(),
            like.createdAt(),
            VersionId.unnamed(like.account(), new ImageId("m-old"))));
  }

  private void assertCompactCopyOntoOlderVersion() {
    assertThat(last.refusal()).isEmpty();
    api.replica.visit(state -> {
      TargetCopy target =
          state.openWork().openTargets().stream()
              .filter(open -> open.region().equals(FakeJournal.WEST))
              .findFirst()
              .orElseThrow();
      assertThat(target.transfer()).isEqualTo(TransferMode.COMPACT);
      assertThat(state.snapshot(target.snapshots().get(0)).flatMap(Snapshot::base))
          .contains(OLD_DISK);
    });
  }

  @ParameterizedTest
  @EnumSource
  void aRequestNamesTheOlderVersionAndTheTransfer(Way way) throws Exception {
    olderVersion();

    send(way, new Wish("m-1", "west", "", "", "m-old", "compact"));

    assertCompactCopyOntoOlderVersion();
  }

  @Test
  void copySnapshotNamesThemToo() throws Exception {
    olderVersion();

    rpc.getSigned(
        "CopySnapshot",
        "RegionId",
        "east",
        "SnapshotId",
        "s-alone",
        "DestinationRegionId",
        "west",
        "DestinationSnapshotName",
        "copied",
        "DestinationSnapshotDescription",
        "a copy",
        "BaseSnapshotId",
        "s-old",
        "Transfer",
        "compact");

    assertCompactCopyOntoOlderVersion();
  }

  @ParameterizedTest
  @CsvSource({"COPY_IMAGE,InvalidParameter", "STACK,StackValidationFailed"})
  void theErrorForAMissingOlderVersionDoesNotBlameTheSource(Way way, String code) throws Exception {
    Reply reply = send(way, new Wish("m-1", "west", "", "", "m-none", ""));

    assertThat(reply.text()).contains(code, "BaseImageId: must be yours");
  }
}
