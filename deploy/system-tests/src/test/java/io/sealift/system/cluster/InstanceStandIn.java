package io.sealift.system.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP proxy that answers ECS requests about instances, which Sealift does not have. It forwards
 * all other requests to a cluster. Belongs to the thread of its server.
 */
final class InstanceStandIn implements AutoCloseable {
  private static final Pattern ACTION = Pattern.compile("(?:^|&)Action=([A-Za-z]+)");

  private final GoSdkClient cluster;
  private final String diskId;
  private final HttpServer server;
  private String status = "Stopped";

  private record Answer(int status, String body) {}

  /**
   * Starts the proxy.
   *
   * @param diskId the system disk of its only instance
   */
  InstanceStandIn(GoSdkClient cluster, String diskId) throws IOException {
    this.cluster = cluster;
    this.diskId = diskId;
    this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  String address() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String query = Optional.ofNullable(exchange.getRequestURI().getRawQuery()).orElse("");
      String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      Matcher action = ACTION.matcher(query + "&" + form);
      String known = action.find() ? instanceAnswer(action.group(1)) : "";
      Answer answer = known.isEmpty() ? forward(exchange, form) : new Answer(200, known);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      byte[] body = answer.body().getBytes(UTF_8);
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Returns an empty text for requests that are not about instances. */
  private String instanceAnswer(String action) {
    return switch (action) {
      case "CreateSecurityGroup" -> "{\"SecurityGroupId\":\"sg-1\"}";
      case "CreateInstance" -> "{\"InstanceId\":\"i-1\"}";
      case "AllocatePublicIpAddress" -> "{\"IpAddress\":\"127.0.0.1\"}";
      case "DescribeDisks" -> "{\"Disks\":{\"Disk\":[{\"DiskId\":\"%s\"}]}}".formatted(diskId);
      case "DescribeInstances" ->
          "{\"Instances\":{\"Instance\":[{\"InstanceId\":\"i-1\",\"Status\":\"%s\"}]}}"
              .formatted(status);
      case "StartInstance" -> {
        status = "Running";
        yield "{}";
      }
      case "StopInstance" -> {
        status = "Stopped";
        yield "{}";
      }
      case "AuthorizeSecurityGroup",
          "AuthorizeSecurityGroupEgress",
          "DeleteInstance",
          "DeleteSecurityGroup" ->
          "{}";
      default -> "";
    };
  }

  private Answer forward(HttpExchange exchange, String form) throws IOException {
    GoSdkClient.Reply reply =
        cluster.send(exchange.getRequestMethod(), exchange.getRequestURI(), form);
    return new Answer(reply.status(), reply.body().toString());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
