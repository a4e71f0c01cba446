package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Repeats the calls that the provider of Terraform made, in the folder {@code recorded-calls}. Each
 * response must have every recorded field with its value. An asterisk matches any value. Ids such
 * as {@code IMAGE_1} are replaced by those of this cluster. The cluster serves HTTPS, as an
 * installed one does. The calls of {@code GetTemplate} and the key options are written by hand.
 */
@OnSharedCluster
@Tag("gate")
class RecordedCallsIT {
  private static final Path RECORDED = Path.of("src/test/resources/recorded-calls");
  private static final Pattern ID = Pattern.compile("(IMAGE|SNAPSHOT|DISK|KEY|STACK)_[0-9]+");
  private static final Duration POLL = Duration.ofMillis(200);

  private record Call(
      String action, String version, String host, Map<String, String> params, JsonNode answer) {
    /** Clients repeat these until the state is the one that they wait for. */
    boolean isRead() {
      return action.startsWith("Describe") || action.startsWith("Get") || action.startsWith("List");
    }

    String region() {
      return params.getOrDefault("RegionId", host.contains(SOUTH) ? SOUTH : NORTH);
    }
  }

  private final ClusterClient rest;
  private final GoSdkClient client;
  private final Path disk;
  private int images;

  RecordedCallsIT(SharedCluster cluster, @TempDir Path work) throws Exception {
    this.rest = cluster.client();
    this.client = GoSdkClient.of(cluster.client(), NORTH);
    this.disk = new TestDisk(29, 1, 2).write(work.resolve("disk.raw"));
    rest.createAccount("other", "OPERATOR");
  }

  static List<Path> recordings() throws IOException {
    try (Stream<Path> files = Files.list(RECORDED)) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("recordings")
  void everyResponseHasWhatTheClientNeeds(Path recording) throws Exception {
    Map<String, String> ids = new HashMap<>();
    for (String line : Files.readAllLines(recording)) {
      Call call = StrictJson.mapper().readValue(line, Call.class);
      Map<String, String> parameters = new TreeMap<>();
      for (Map.Entry<String, String> given : call.params().entrySet()) {
        parameters.put(given.getKey(), withIds(given.getValue(), call.region(), ids));
      }
      if (call.isRead()) {
        Awaitility.await()
            .atMost(ClusterClient.TIMEOUT)
            .pollInterval(POLL)
            .untilAsserted(() -> check(call, parameters, ids));
      } else {
        check(call, parameters, ids);
      }
    }
  }

  private void check(Call call, Map<String, String> parameters, Map<String, String> ids)
      throws Exception {
    JsonNode answer = client.ask(call.host(), call.version(), call.action(), parameters).body();
    Map<String, String> found = new HashMap<>(ids);
    assertThat(difference(call.action(), call.answer(), answer, found))
        .as("%s %s: %s", call.action(), parameters, answer)
        .isEmpty();
    ids.putAll(found);
  }

  /** Returns the first difference, or an empty text. Adds the ids that the answer shows. */
  private static String difference(
      String path, JsonNode expected, JsonNode actual, Map<String, String> ids) {
    if (actual.isMissingNode()) {
      return path + " is missing";
    }
    if (expected.isObject()) {
      return expected.properties().stream()
          .map(field ->
              difference(
                  path + "." + field.getKey(), field.getValue(), actual.path(field.getKey()), ids))
          .filter(difference -> !difference.isEmpty())
          .findFirst()
          .orElse("");
    }
    if (expected.isArray()) {
      return elements(path, expected, actual, ids);
    }
    String text = expected.asText();
    if (ID.matcher(text).matches()) {
      text = ids.computeIfAbsent(text, id -> actual.asText());
    }
    return text.equals("*") || text.equals(actual.asText())
        ? ""
        : "%s is %s, not %s".formatted(path, actual, text);
  }

  /** Each expected element must be there, in any order. */
  private static String elements(
      String path, JsonNode expected, JsonNode actual, Map<String, String> ids) {
    if (expected.isEmpty()) {
      return actual.isEmpty() ? "" : path + " is not empty";
    }
    for (JsonNode wanted : expected) {
      String last = path + " is empty";
      for (JsonNode candidate : actual) {
        Map<String, String> found = new HashMap<>(ids);
        last = difference(path, wanted, candidate, found);
        if (last.isEmpty()) {
          ids.putAll(found);
          break;
        }
      }
      if (!last.isEmpty()) {
        return last;
      }
    }
    return "";
  }

  private String withIds(String text, String region, Map<String, String> ids) throws Exception {
    Matcher matcher = ID.matcher(text);
    StringBuilder whole = new StringBuilder();
    while (matcher.find()) {
      String id = matcher.group();
      if (!ids.containsKey(id)) {
        ids.put(id, existing(matcher.group(1), region));
      }
      matcher.appendReplacement(whole, ids.getOrDefault(id, ""));
    }
    return matcher.appendTail(whole).toString();
  }

  /** Creates a resource that the recorded calls expect. */
  private String existing(String kind, String region)
      throws IOException, InterruptedException, GeneralSecurityException {
    String image = rest.importImage(region, "existing_" + ++images, disk);
    return switch (kind) {
      case "IMAGE" -> image;
      case "SNAPSHOT" -> client.systemSnapshot(region, image);
      default -> client.systemDisk(region, image);
    };
  }
}
