package io.sealift.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The golden files pin what is written to Kafka. They are never edited: a new version adds files.
 */
class GoldenMessageTest {
  private static final Path GOLDEN = Path.of("src/test/resources/golden");

  private static final Set<String> OPTIONAL =
      Set.of(
          "verify-snapshots.maxBytesPerSecond",
          "copy-segment.base",
          "copy-segment.patch",
          "agent-registered.ownEndpoint",
          "id-claimed.heldAt",
          "claim-answered.heldAt",
          "segment-sealed.times",
          "change-key.deletionDays",
          "read-manifests.after",
          "manifest-page.after",
          "manifests-read.last",
          "store-offered.store",
          "view-applied.viewId",
          "view-head.maxOfflineSeconds",
          "region-directive.bytesPerSecond",
          "region-directive.via",
          "key-ring-checked.givenUpAt",
          "key-ring-checked.ring",
          "key-ring-checked.backupSigner",
          "backups-checked.recoveryKey",
          "backups-checked.keyRing",
          "backups-checked.held",
          "backups-checked.receiving",
          "backups-checked.failure",
          "key-ring-checked.problem",
          "key-ring-accepted.ringId",
          "key-ring-accepted.givenUpAt",
          "key-known.givenUpAt",
          "copy-request.imageId",
          "copy-request.snapshotId",
          "copy-request.priority",
          "copy-request.maxBytesPerSecond",
          "copy-request.dryRun",
          "copy-request.transfer");

  record Golden<M>(String name, M message, JsonMessageCodec<M> codec) {
    byte[] encoded() {
      return codec.encode(message);
    }

    M decoded(byte[] bytes) throws MessageFormatException {
      return codec.decode(bytes);
    }
  }

  static Stream<Arguments> goldens() {
    return Stream.of(
            of(TaskMessage.class, TestMessages.tasks()),
            of(ReportMessage.class, TestMessages.progress()),
            of(DirectiveMessage.class, TestMessages.control()),
            of(AgentMessage.class, TestMessages.agents()),
            of(SiteMessage.class, TestMessages.views()),
            of(AgentMessage.class, TestBackupMessages.agents()),
            of(SiteMessage.class, TestBackupMessages.views()),
            of(AgentMessage.class, List.of(diagnosis())),
            of(SiteMessage.class, List.of(new SiteMessage.DiagnosisWanted(7))),
            of(SiteMessage.class, peers()),
            of(CopyRequest.class, TestMessages.requests()),
            of(JobEventMessage.class, TestMessages.events()))
        .flatMap(stream -> stream)
        .map(golden -> Arguments.argumentSet(golden.name(), golden));
  }

  private static List<SiteMessage> peers() {
    var agent = (AgentMessage.AgentRegistered) TestMessages.agents().get(0);
    List<RegionId> regions = List.of(agent.region());
    return List.of(
        new SiteMessage.PeerList(regions, regions, regions),
        new SiteMessage.PeerAddresses(
            agent.region(), List.of(new DirectiveMessage.AgentAddress(agent, false))));
  }

  private static AgentMessage diagnosis() {
    Instant at = Instant.parse("2026-03-01T12:00:00Z");
    return new AgentMessage.SiteDiagnosed(
        new AgentId("agent-a"),
        new RegionId("south"),
        7,
        List.of(CheckResult.failed("disk", "is full", "enlarge it")),
        List.of(
            new OfflinePeriod(
                OfflinePeriod.Cause.LINK_DOWN,
                at,
                at.plusSeconds(60),
                Optional.of(new UntrustedText("no route")))),
        List.of(new UntrustedText("INFO region agent ready")),
        Optional.empty());
  }

  private static <M> Stream<Golden<?>> of(Class<M> family, List<M> messages) {
    return messages.stream()
        .map(message -> new Golden<>(name(family, message), message, JsonMessageCodec.of(family)));
  }

  private static <M> String name(Class<M> family, M message) {
    if (!family.isSealed()) {
      return family == CopyRequest.class ? "copy-request" : "job-event";
    }
    return StrictJson.nameOf(message.getClass());
  }

  @ParameterizedTest
  @MethodSource("goldens")
  void aMessageIsWrittenAsItsGoldenFileAndReadBackFromIt(Golden<?> golden) throws Exception {
    Path file = GOLDEN.resolve(golden.name() + ".v1.json");
    JsonNode written = StrictJson.mapper().readTree(golden.encoded());
    writeIfNew(file, written);

    byte[] pinned = Files.readAllBytes(file);

    assertThat(written).isEqualTo(StrictJson.mapper().readTree(pinned));
    assertThat((Object) golden.decoded(pinned)).isEqualTo(golden.message());
  }

  @ParameterizedTest
  @MethodSource("goldens")
  void aMessageWithoutOneOfItsFieldsIsRefusedByTheFieldsName(Golden<?> golden) throws Exception {
    ObjectNode whole = (ObjectNode) StrictJson.mapper().readTree(golden.encoded());
    for (Map.Entry<String, JsonNode> field : whole.properties()) {
      ObjectNode shortened = whole.deepCopy();
      shortened.remove(field.getKey());
      byte[] bytes = StrictJson.mapper().writeValueAsBytes(shortened);

      if (OPTIONAL.contains(golden.name() + "." + field.getKey())) {
        assertThat((Object) golden.decoded(bytes)).isNotNull();
      } else {
        assertThatExceptionOfType(MessageFormatException.class)
            .isThrownBy(() -> golden.decoded(bytes))
            .withMessage(field.getKey() + ": is missing");
      }
    }
  }

  @Test
  void everyTypeOfEveryFamilyHasAGoldenFile() throws IOException {
    List<String> named =
        Stream.of(
                TaskMessage.class,
                ReportMessage.class,
                DirectiveMessage.class,
                AgentMessage.class,
                SiteMessage.class)
            .flatMap(StrictJson::subtypesOf)
            .map(type -> StrictJson.nameOf(type) + ".v1.json")
            .toList();

    try (Stream<Path> files = Files.list(GOLDEN)) {
      assertThat(
              files
                  .map(file -> file.getFileName().toString())
                  .filter(name -> name.endsWith(".json")))
          .containsAll(named)
          .contains("copy-request.v1.json", "job-event.v1.json")
          .hasSize(named.size() + 2);
    }
  }

  // A new type gets its first file by running this test once; from then on the file is the law.
  private static void writeIfNew(Path file, JsonNode written) throws IOException {
    if (!Files.exists(file)) {
      DefaultPrettyPrinter printer = new DefaultPrettyPrinter();
      printer.indentArraysWith(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE);
      Files.writeString(
          file, StrictJson.mapper().writer(printer).writeValueAsString(written) + "\n");
    }
  }
}
