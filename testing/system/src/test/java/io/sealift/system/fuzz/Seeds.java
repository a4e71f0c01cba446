package io.sealift.system.fuzz;

import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Builds valid inputs. Golden files follow the formats, so they are preferred. */
final class Seeds {
  private static final Path MESSAGES = Path.of("../../common/src/test/resources/golden");
  private static final Path FILES = Path.of("../../region-agent/src/test/resources/golden");

  private Seeds() {}

  /** Returns the golden file of each type of the family, for a region that the engine knows. */
  static List<byte[]> golden(Class<?> family) throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    for (String type : StrictJson.subtypesOf(family).map(StrictJson::nameOf).distinct().toList()) {
      String json = Files.readString(MESSAGES.resolve(type + ".v1.json"));
      seeds.add(
          bytes(StrictJson.mapper().readTree(json).toString().replace("\"south\"", "\"south-1\"")));
    }
    return seeds;
  }

  static String goldenFile(String name) throws IOException {
    return Files.readString(FILES.resolve(name));
  }

  static Callable<List<byte[]>> texts(String... texts) {
    return () -> Stream.of(texts).map(Seeds::bytes).toList();
  }

  /** Like {@link #texts}, but with apostrophes in place of quotes. */
  static Callable<List<byte[]>> json(String... texts) {
    return () -> Stream.of(texts).map(text -> bytes(text.replace('\'', '"'))).toList();
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
