package io.sealift.system.attack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** All that a server sent before it closed the connection, one character for each byte. */
record Answer(String text) {
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})");
  private static final int SHOWN = 300;

  /** The status of the first answer; 0 when the server only closed the connection. */
  int status() {
    Matcher matcher = STATUS.matcher(text);
    return matcher.lookingAt() ? Integer.parseInt(matcher.group(1)) : 0;
  }

  /** Whether one request got several answers. */
  boolean isSplit() {
    return STATUS.matcher(text).results().count() > 1;
  }

  boolean is(int... statuses) {
    return Arrays.stream(statuses).anyMatch(status -> status == status());
  }

  String body() {
    int end = text.indexOf("\r\n\r\n");
    return end < 0 ? "" : text.substring(end + 4);
  }

  /** The bytes of a body that was sent in chunks. */
  byte[] chunks() {
    String body = body();
    StringBuilder joined = new StringBuilder();
    int at = 0;
    for (int line = body.indexOf("\r\n"); line >= 0; line = body.indexOf("\r\n", at)) {
      int end = line + 2 + Integer.parseInt(body.substring(at, line), 16);
      joined.append(body, line + 2, end);
      at = end + 2;
    }
    return joined.toString().getBytes(ISO_8859_1);
  }

  JsonNode json() throws IOException {
    return StrictJson.mapper().readTree(body().getBytes(ISO_8859_1));
  }

  /** The value of a header of this lower-case name; empty without it. */
  String header(String name) {
    return text.lines()
        .takeWhile(line -> !line.isEmpty())
        .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1).strip())
        .findFirst()
        .orElse("");
  }

  @Override
  public String toString() {
    String all = status() + " " + body();
    return all.substring(0, Math.min(all.length(), SHOWN));
  }
}
