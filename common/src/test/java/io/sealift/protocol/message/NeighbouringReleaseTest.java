package io.sealift.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.FailureCode;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.json.StrictJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Agents and coordinators of neighbouring releases work together. The next release may write
 * messages with more fields. This test adds a field to every object of the golden files.
 */
class NeighbouringReleaseTest {
  private static final Path GOLDEN = Path.of("src/test/resources/golden");

  /** Objects from any key to a value: one entry more is no new field. */
  private static final Set<String> MAPS = Set.of("targets", "pages");

  static Stream<Arguments> families() {
    return Stream.of(
            TaskMessage.class,
            ReportMessage.class,
            DirectiveMessage.class,
            AgentMessage.class,
            SiteMessage.class)
        .map(family ->
            Arguments.of(family, StrictJson.subtypesOf(family).map(StrictJson::nameOf).toList()));
  }

  private static JsonNode golden(String name) throws Exception {
    return StrictJson.mapper().readTree(Files.readAllBytes(GOLDEN.resolve(name + ".v1.json")));
  }

  private static byte[] bytes(JsonNode message) throws Exception {
    return StrictJson.mapper().writeValueAsBytes(message);
  }

  private static void addFields(JsonNode node, boolean isMap) {
    if (node instanceof ObjectNode object) {
      for (Map.Entry<String, JsonNode> field : object.properties()) {
        addFields(field.getValue(), MAPS.contains(field.getKey()));
      }
      if (!isMap) {
        object.putObject("fieldOfTheNextRelease").put("a", 1);
      }
    } else {
      node.forEach(element -> addFields(element, isMap));
    }
  }

  @ParameterizedTest
  @MethodSource("families")
  <M> void aNewFieldIsIgnoredWhereRolesTalkAndRefusedElsewhere(Class<M> family, List<String> names)
      throws Exception {
    for (String name : names) {
      JsonNode message = golden(name);
      M known = JsonMessageCodec.of(family).decode(bytes(message));
      addFields(message, false);
      byte[] newer = bytes(message);

      assertThat(JsonMessageCodec.lenient(family).decode(newer)).isEqualTo(known);
      assertThatExceptionOfType(MessageFormatException.class)
          .isThrownBy(() -> JsonMessageCodec.of(family).decode(newer))
          .withMessageContaining("is not a known field");
    }
  }

  @Test
  void aNewReasonOfAFailureIsStillAFailure() throws Exception {
    ObjectNode failed = ((ObjectNode) golden("attempt-failed")).put("code", "OUT_OF_LUCK");

    assertThat(JsonMessageCodec.lenient(ReportMessage.class).decode(bytes(failed)))
        .isInstanceOfSatisfying(
            ReportMessage.AttemptFailed.class,
            read -> assertThat(read.code()).isEqualTo(FailureCode.NEEDS_UPGRADE));
  }

  @Test
  void aMessageOfANewTypeIsToldFromNonsense() throws Exception {
    JsonMessageCodec<TaskMessage> codec = JsonMessageCodec.lenient(TaskMessage.class);
    ObjectNode task = ((ObjectNode) golden("verify-snapshots")).put("type", "compress-snapshots");

    assertThatExceptionOfType(MessageFormatException.class)
        .isThrownBy(() -> codec.decode(bytes(task)))
        .matches(problem -> problem.newerReleaseCause().isPresent());
    task.remove("type");
    assertThatExceptionOfType(MessageFormatException.class)
        .isThrownBy(() -> codec.decode(bytes(task)))
        .matches(problem -> problem.newerReleaseCause().isEmpty());
  }

  @Test
  void ofATaskOfANewKindItsHeadIsRead() throws Exception {
    ObjectNode task = ((ObjectNode) golden("verify-snapshots")).put("type", "compress-snapshots");
    TaskMessage known =
        JsonMessageCodec.of(TaskMessage.class).decode(bytes(golden("verify-snapshots")));

    assertThat(JsonMessageCodec.decodePartially(bytes(task), AnyTask.class).head())
        .isEqualTo(known.head());
  }

  private record AnyTask(TaskHeader head) {}

  @ParameterizedTest
  @MethodSource("families")
  void aNewTypeOrVersionOrANamedReleaseAsksForAnUpgrade(Class<?> family, List<String> names)
      throws Exception {
    for (String name : names) {
      ObjectNode known = (ObjectNode) golden(name);
      assertThat(needs(family, known.deepCopy().put("type", "next"))).startsWith("needs a newer");
      assertThat(needs(family, known.deepCopy().put("version", 2))).startsWith("needs a newer");
      assertThat(needs(family, known.put("needsRelease", "0.1.0"))).isEmpty();
      assertThat(needs(family, known.put("needsRelease", "99.0.0"))).contains("99.0.0");
      assertThat(needs(family, known.put("version", 2))).contains("99.0.0");
    }
  }

  @ParameterizedTest
  @MethodSource("families")
  void aNewConstantIsReadOrAsksForAnUpgrade(Class<?> family, List<String> names) throws Exception {
    for (String name : names) {
      String known = golden(name).toString();
      Matcher constant = Pattern.compile("\"(?!A+\")[A-Z][A-Z_3]+\"").matcher(known);
      while (constant.find()) {
        String next =
            known.substring(0, constant.start()) + "\"NEXT\"" + known.substring(constant.end());
        // No constant may take a site offline, or stop its hosts.
        boolean mustRead = family == AgentMessage.class || family == SiteMessage.class;
        assertThat(needs(family, StrictJson.mapper().readTree(next)))
            .as(next)
            .matches(mustRead ? "" : "|needs a newer.*");
      }
    }
  }

  /** Returns an empty text if the message is read, and throws if it counts as malformed. */
  private static String needs(Class<?> family, JsonNode message) throws Exception {
    try {
      JsonMessageCodec.lenient(family).decode(bytes(message));
      return "";
    } catch (MessageFormatException e) {
      return String.valueOf(e.newerReleaseCause().orElseThrow(() -> e).getMessage());
    }
  }
}
