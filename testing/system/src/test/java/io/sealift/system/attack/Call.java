package io.sealift.system.attack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A request that can be altered after it was signed.
 *
 * @param body one character for each byte
 */
record Call(Server server, String method, String target, Map<String, String> headers, String body) {

  /** A request without a signature. */
  static Call plain(Server server, String method, String target, String body) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("host", server.address().getAuthority());
    if (body.startsWith("{")) {
      headers.put("content-type", "application/json");
    }
    return new Call(server, method, target, headers, body);
  }

  /** The same with another value of a header. */
  Call with(String name, String value) {
    Map<String, String> changed = new LinkedHashMap<>(headers);
    changed.put(name, value);
    return new Call(server, method, target, changed, body);
  }

  Call with(Map<String, String> more) {
    Map<String, String> changed = new LinkedHashMap<>(headers);
    changed.putAll(more);
    return new Call(server, method, target, changed, body);
  }

  Call without(String name) {
    Map<String, String> changed = new LinkedHashMap<>(headers);
    changed.remove(name);
    return new Call(server, method, target, changed, body);
  }

  /** The same headers with another request. */
  Call as(String otherMethod, String otherTarget, String otherBody) {
    return new Call(server, otherMethod, otherTarget, headers, otherBody);
  }

  /** The request as it is sent. */
  String text() {
    StringBuilder text = new StringBuilder("%s %s HTTP/1.1\r\n".formatted(method, target));
    headers.forEach((name, value) -> text.append(name).append(": ").append(value).append("\r\n"));
    if (!method.equals("GET") || !body.isEmpty()) {
      text.append("content-length: ").append(body.getBytes(ISO_8859_1).length).append("\r\n");
    }
    return text.append("connection: close\r\n\r\n").append(body).toString();
  }

  Answer send() throws IOException {
    return server.send(text());
  }
}
