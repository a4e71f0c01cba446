package io.sealift.coordinator.problem;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.sun.net.httpserver.HttpServer;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A chat server that remembers the messages that it has accepted. Thread-safe. */
public final class Receiver implements AutoCloseable {
  public static final String SECRET = "s3cr3t";

  public final List<JsonNode> messages = new CopyOnWriteArrayList<>();
  public final List<String> paths = new CopyOnWriteArrayList<>();
  public volatile int status = 200;
  public volatile String answer = "";
  public final List<String> logins = new CopyOnWriteArrayList<>();
  private final HttpServer server;

  public Receiver() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String body =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          var headers = exchange.getRequestHeaders();
          JsonNode message =
              "application/json".equals(headers.getFirst("content-type"))
                  ? StrictJson.mapper().readTree(body)
                  : new TextNode(body);
          logins.addAll(headers.getOrDefault("Authorization", List.of()));
          paths.add(exchange.getRequestURI().getPath());
          if (status == 200) {
            messages.add(message);
          }
          exchange.getResponseHeaders().add("location", "/elsewhere");
          exchange.sendResponseHeaders(status, 0);
          exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    server.start();
  }

  public String origin() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  public String url() {
    return origin() + "/hooks/" + SECRET;
  }

  /** Each event as its type and its subject or version. */
  public List<String> events() {
    return messages.stream()
        .flatMap(message -> message.path("events").valueStream())
        .map(event ->
            event.path("type").asText()
                + " "
                + event.at("/problem/subject").asText()
                + event.path("version").asText())
        .toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
