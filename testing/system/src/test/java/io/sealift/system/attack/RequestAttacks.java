package io.sealift.system.attack;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.security.signature.BearerToken;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Requests that are forged, altered, repeated or ambiguous. */
record RequestAttacks(Scene scene) {
  private static final String TAGS = "{\"tags\":{\"note\":\"" + Scene.NOTE + "\"}}";
  private static final int QUARTER_HOUR_AND_MORE = 16 * 60;
  private static final int HALF_REQUESTS = 1_200;
  private static final int SILENCE_MILLIS = 700;

  private String image() {
    return "/v1/images/" + scene.name("image");
  }

  /** A read and a change by Alice. */
  private List<Call> good(Instant date) {
    return List.of(
        scene.alice.rest("GET", image(), "", date),
        scene.alice.rest("POST", image() + "/tags", TAGS, date));
  }

  void bySignature(Tally tally) throws Exception {
    Map<String, UnaryOperator<Call>> changes = new TreeMap<>();
    changes.put("another path", call -> call.as(call.method(), "/v1/jobs", call.body()));
    changes.put("another method", call -> call.as("DELETE", image(), call.body()));
    changes.put("another body", call -> call.as("POST", image() + "/tags", "{\"tags\":{}}"));
    changes.put(
        "another query", call -> call.as(call.method(), call.target() + "?a=b", call.body()));
    changes.put("another time", call -> call.with("x-acs-date", "2026-01-01T00:00:00Z"));
    changes.put("another nonce", call -> call.with("x-acs-signature-nonce", "another"));
    changes.put("another key", call -> call.with("authorization", ofBob(call)));
    changes.put("no signature", call -> call.without("authorization"));
    changes.put("no nonce", call -> call.without("x-acs-signature-nonce"));
    for (Map.Entry<String, UnaryOperator<Call>> change : changes.entrySet()) {
      for (Call call : good(Instant.now())) {
        Call altered = change.getValue().apply(call);
        tally.attack(call.method() + " with " + change.getKey(), altered, 400, 401, 413, 415, 429);
      }
    }
    for (int seconds : new int[] {-QUARTER_HOUR_AND_MORE, QUARTER_HOUR_AND_MORE}) {
      for (Call call : good(Instant.now().plusSeconds(seconds))) {
        tally.attack("%s at %+d s".formatted(call.method(), seconds), call, 401, 429);
      }
    }
    for (Call call : good(Instant.now())) {
      tally.control(call.method(), call);
      tally.attack("repeated " + call.method(), call, 401, 429);
    }
    Call rpc = scene.alice.oldRpc("ecs", "DescribeRegions", Map.of());
    tally.control("old signature", rpc);
    tally.attack("repeated RPC", rpc, 400, 401, 403, 429);
    tally.attack(
        "RPC with a further parameter",
        scene
            .alice
            .oldRpc("ecs", "DescribeRegions", Map.of())
            .as("POST", rpc.target() + "&AcceptLanguage=x", ""),
        400,
        401,
        403,
        429);
  }

  private String ofBob(Call call) {
    return call.headers()
        .getOrDefault("authorization", "")
        .replace(scene.alice.key().id(), scene.bob.key().id());
  }

  void byToken(Tally tally) throws Exception {
    Instant soon = Instant.now().plusSeconds(600);
    BearerToken good = BearerToken.of(scene.alice.key(), soon);
    tally.control("Alice's token", scene.alice.token("GET", image(), "", soon));
    Map<String, String> tokens = new TreeMap<>();
    tokens.put("expired", BearerToken.of(scene.alice.key(), Instant.now().minusSeconds(60)).text());
    tokens.put(
        "for a day", BearerToken.of(scene.alice.key(), soon.plus(Duration.ofDays(1))).text());
    tokens.put(
        "longer than signed",
        new BearerToken(good.accessKeyId(), soon.plusSeconds(1), good.signature()).text());
    tokens.put(
        "of another key", new BearerToken(scene.bob.key().id(), soon, good.signature()).text());
    tokens.put("cut", good.text().substring(0, good.text().length() - 1));
    for (Map.Entry<String, String> token : tokens.entrySet()) {
      for (String method : List.of("GET", "DELETE")) {
        tally.attack(
            "%s with a token that is %s".formatted(method, token.getKey()),
            Call.plain(scene.api(), method, image(), "")
                .with("authorization", "Bearer " + token.getValue()),
            401,
            429);
      }
    }
    tally.attack(
        "a token makes a token", scene.alice.token("POST", "/v1/tokens", "{}", soon), 401, 403);
  }

  void bySession(Tally tally) throws Exception {
    Map<String, String> page = Map.of("origin", origin(), "sec-fetch-site", "same-origin");
    Map<String, String> alices = signIn(scene.alice, page);
    Map<String, String> bobs = signIn(scene.bob, page);
    Call look = Call.plain(scene.api(), "GET", image(), "");
    Call change = Call.plain(scene.api(), "POST", image() + "/tags", TAGS);
    tally.control("look", look.with(alices));
    tally.control("change", change.with(alices).with(page));
    for (Call call : List.of(look, change.with(page))) {
      tally.attack("a cookie alone", call.with(alices).without("x-sealift-console"), 401, 403);
      tally.attack("a cookie with a guess", call.with(alices).with("x-sealift-console", "1"), 401);
      tally.attack("a secret alone", call.with(alices).without("cookie"), 401);
      tally.attack("Bob's session", call.with(bobs), 404);
      tally.attack(
          "Alice's cookie with Bob's secret",
          call.with(alices).with("x-sealift-console", bobs.getOrDefault("x-sealift-console", "")),
          401);
      tally.attack(
          "Alice's name in Bob's cookie",
          call.with(bobs)
              .with(
                  "cookie",
                  bobs.getOrDefault("cookie", "")
                      .replace(scene.bob.key().id(), scene.alice.key().id())),
          401);
    }
    for (String origin :
        List.of("https://evil.example", "null", origin() + ".evil.example", origin() + "1")) {
      tally.attack("a page of " + origin, change.with(alices).with("origin", origin), 403);
    }
    for (String site : List.of("cross-site", "same-site", "none")) {
      tally.attack("a page that is " + site, change.with(alices).with("sec-fetch-site", site), 403);
    }
    tally.attack("no page", change.with(alices), 403);
    tally.attack(
        "a session makes a token",
        Call.plain(scene.api(), "POST", "/v1/tokens", "{}").with(alices).with(page),
        401,
        403);
    tally.control(
        "sign out",
        Call.plain(scene.api(), "DELETE", "/v1/sessions/current", "").with(alices).with(page));
    tally.attack("a session that has ended", look.with(alices), 401);
  }

  private String origin() {
    return scene.api().address().getScheme() + "://" + scene.api().address().getAuthority();
  }

  /** The headers that a page of the console sends after signing in. */
  private Map<String, String> signIn(User user, Map<String, String> page) throws IOException {
    String body =
        "{\"accessKeyId\":\"%s\",\"accessKeySecret\":\"%s\"}"
            .formatted(user.key().id(), user.key().secret());
    Answer answer =
        Call.plain(scene.api(), "POST", "/v1/sessions", body)
            .with(page)
            .with("x-sealift-console", "1")
            .send();
    JsonNode session = answer.json();
    String cookie = answer.header("set-cookie");
    return Map.of(
        "cookie", cookie.substring(0, Math.max(0, cookie.indexOf(';'))),
        "x-sealift-console", session.path("pageSecret").asText("none"));
  }

  /** Requests with two possible ends. A second request could hide between them. */
  void byFraming(Tally tally) throws Exception {
    String hidden = "GET /health/live HTTP/1.1\r\nhost: x\r\n\r\n";
    Map<String, UnaryOperator<String>> heads = new TreeMap<>();
    for (String line :
        List.of(
            "transfer-encoding: chunked\r\ncontent-length: 4",
            "content-length: 0\r\ncontent-length: " + hidden.length(),
            "content-length: +0",
            "content-length: 0x0",
            "content-length: 0, 0",
            "content-length: -1",
            "transfer-encoding : chunked",
            "transfer-encoding: xchunked",
            "transfer-encoding: chunked, identity",
            "x-a: b\r\n folded: c",
            "x-a: b\r\n\tfolded: c",
            "x-a: b\rtransfer-encoding: chunked",
            "x-a: b\nx-b: c",
            "x-a: b\0c",
            "x a: b",
            ": b")) {
      heads.put(line, text -> text.replace("connection: close", line));
    }
    heads.put("lines that end with a line feed", text -> text.replace("\r\n", "\n"));
    heads.put("a space before the first header", text -> text.replaceFirst("\r\n", "\r\n "));
    heads.put(
        "a signed header twice", text -> text.replaceFirst("(x-acs-date: [^\r]*\r\n)", "$1$1"));
    heads.put("two hosts", text -> text.replaceFirst("host:", "host: other\r\nhost:"));
    tally.control("one request", scene.alice.rest("GET", image(), ""));
    for (Map.Entry<String, UnaryOperator<String>> head : heads.entrySet()) {
      String text = head.getValue().apply(scene.alice.rest("GET", image(), "").text());
      Answer answer = scene.api().send(text + hidden, SILENCE_MILLIS);
      String name = head.getKey().replace("\r", "\\r").replace("\n", "\\n").replace("\0", "\\0");
      tally.attack(
          "%s: %s".formatted(name, answer),
          () -> answer.isSplit() || !answer.is(0, 400, 401, 429, 501));
    }
    for (String path : List.of("/./", "//", "/%2e%2e/v1/", "/x/../v1/")) {
      String target = image().replace("/v1/", path + "v1/");
      tally.attack("GET " + target, scene.alice.rest("GET", target, ""), 400, 404);
    }
  }

  /** One client that takes all connections. */
  void byHalfRequests(Tally tally) throws Exception {
    List<Socket> half = new ArrayList<>();
    try {
      for (int i = 0; i < HALF_REQUESTS; i++) {
        Socket socket = scene.api().connect();
        half.add(socket);
        socket.getOutputStream().write("GET /v1/images HTTP/1.1\r\nhost: ".getBytes(US_ASCII));
      }
      scene.api().awaitPlace();
      for (int i = 1; i <= 3; i++) {
        tally.attack(
            "request %d beside %d half ones".formatted(i, HALF_REQUESTS),
            scene.alice.rest("GET", image(), ""),
            200);
      }
    } finally {
      for (Socket socket : half) {
        socket.close();
      }
    }
  }
}
