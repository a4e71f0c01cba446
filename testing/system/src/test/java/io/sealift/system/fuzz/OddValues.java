package io.sealift.system.fuzz;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.sealift.runtime.json.StrictJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Puts odd values into the fields of JSON. Changed bytes rarely pass its syntax. */
final class OddValues {
  static final List<String> ALL =
      List.of(
          "null",
          "true",
          "-1",
          "0",
          "1",
          "2147483647",
          "-2147483648",
          "9223372036854775807",
          "-9223372036854775808",
          "1e999",
          "[]",
          "[null]",
          "{}",
          "{\"a\":null}",
          "\"\"",
          "\"\\u001b[2J\\n\"",
          "\"\\ud800\"",
          "\"%s/../x\"",
          "\"" + "f".repeat(2_000) + "\"",
          "\"+1000000000-12-31T23:59:59Z\"",
          "\"-1000000000-01-01T00:00:00Z\"",
          "\"a..b:1\"",
          "\"[:::]:1\"",
          "\"west-1\"",
          "\"nowhere\"");

  /** Where a value is in a text. */
  record Place(int start, int end) {}

  private OddValues() {}

  /** Returns the places of all values, including the whole one. Empty if the input is no JSON. */
  static List<Place> places(byte[] json) {
    List<Place> places = new ArrayList<>();
    Deque<Integer> open = new ArrayDeque<>();
    try (JsonParser parser = StrictJson.mapper().createParser(json)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        int start = (int) parser.currentTokenLocation().getByteOffset();
        if (token.isStructStart()) {
          open.push(start);
        } else if (token.isStructEnd()) {
          places.add(new Place(open.pop(), start + 1));
        } else if (token.isScalarValue()) {
          parser.finishToken();
          places.add(new Place(start, (int) parser.currentLocation().getByteOffset()));
        }
      }
      return List.copyOf(places);
    } catch (IOException e) {
      return List.of();
    }
  }

  static byte[] put(byte[] json, Place place, String value) {
    ByteArrayOutputStream changed = new ByteArrayOutputStream();
    changed.write(json, 0, place.start());
    changed.writeBytes(Seeds.bytes(value));
    changed.write(json, place.end(), json.length - place.end());
    return changed.toByteArray();
  }
}
