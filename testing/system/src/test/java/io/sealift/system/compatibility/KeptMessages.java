package io.sealift.system.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.Entity;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.fuzz.PeerSamples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Messages of all families, one on each line: the family, and then JSON or base64. */
final class KeptMessages {
  static final Map<String, Class<?>> FAMILIES =
      Map.of(
          "task", TaskMessage.class,
          "report", ReportMessage.class,
          "directive", DirectiveMessage.class,
          "agent", AgentMessage.class,
          "view", SiteMessage.class,
          "copy-request", CopyRequest.class,
          "job-event", JobEventMessage.class,
          "journal", Entity.class);

  /** The families that only programs with the same protocol exchange, and that nothing stores. */
  static final Set<String> BOUND_TO_PROTOCOL =
      Set.of(
          "report",
          "host-report",
          "join-request",
          "block-path",
          "byte-range",
          "survey-question",
          "survey-reply");

  private static final Path KAFKA = Path.of("../../common/src/test/resources/golden");
  private static final Path JOURNAL =
      Path.of("../../coordinator/src/test/resources/golden/journal");

  private KeptMessages() {}

  /** Other tests show that this build writes the golden files, and that each type has one. */
  static List<String> ofThisBuild() throws Exception {
    Set<String> lines = new TreeSet<>();
    for (Map.Entry<String, Class<?>> family : FAMILIES.entrySet()) {
      for (Path file : goldenFiles(family.getKey(), family.getValue())) {
        lines.add(family.getKey() + " " + StrictJson.mapper().readTree(file.toFile()));
      }
    }
    for (String family : PeerSamples.FAMILIES) {
      PeerSamples.of(family)
          .forEach(sample -> lines.add(family + " " + Base64.getEncoder().encodeToString(sample)));
    }
    return List.copyOf(lines);
  }

  private static List<Path> goldenFiles(String name, Class<?> family) {
    if (family == Entity.class) {
      return FileTree.files(JOURNAL).toList();
    }
    Stream<String> types =
        family.isSealed() ? StrictJson.subtypesOf(family).map(StrictJson::nameOf) : Stream.of(name);
    return types.map(type -> KAFKA.resolve(type + ".v1.json")).toList();
  }

  /** A record of Kafka must also be written again as it was, so that no field is lost. */
  static void assertReadable(String line) throws IOException, MessageFormatException {
    String[] words = line.split(" ", 2);
    Class<?> family = FAMILIES.get(words[0]);
    if (family == null) {
      assertThat(PeerSamples.isAccepted(words[0], Base64.getDecoder().decode(words[1]))).isTrue();
    } else {
      assertThat(StrictJson.mapper().readTree(passOn(family, words[1])))
          .isEqualTo(StrictJson.mapper().readTree(words[1]));
    }
  }

  private static <M> byte[] passOn(Class<M> family, String json) throws MessageFormatException {
    JsonMessageCodec<M> codec = JsonMessageCodec.of(family);
    return codec.encode(codec.decode(json.getBytes(UTF_8)));
  }
}
