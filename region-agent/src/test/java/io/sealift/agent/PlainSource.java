package io.sealift.agent;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.KeyProtection;
import io.sealift.protocol.StoreStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;

/** An agent that sends segments, and fails whenever it should compress blocks. */
final class PlainSource implements AutoCloseable {
  private final AgentRegistered agent;
  private final HttpClient client = HttpClient.newHttpClient();
  private final HttpServer server;

  /** Passes other requests on to this agent. */
  PlainSource(AgentRegistered agent) throws IOException {
    this.agent = agent;
    this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  /** The agent's registration, with the block port of this source. */
  AgentRegistered registration() {
    return new AgentRegistered(
        agent.agentId(),
        agent.region(),
        agent.store(),
        agent.softwareVersion(),
        new Endpoint("127.0.0.1", server.getAddress().getPort()),
        agent.controlEndpoint(),
        Optional.empty(),
        agent.certificateSha256(),
        agent.grantPublicKey(),
        agent.signingPublicKey(),
        agent.slots(),
        agent.freeSlots(),
        false,
        agent.storeFreeBytes(),
        agent.storeTotalBytes(),
        agent.sealEngine(),
        agent.sealBytesPerSecond(),
        StoreStatus.directory("/store"),
        KeyProtection.DEFAULT,
        agent.at());
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      var asked = exchange.getRequestHeaders();
      if (asked.containsKey("Sealift-Blocks")) {
        exchange.sendResponseHeaders(500, 1);
        exchange.getResponseBody().write('!');
        return;
      }
      HttpRequest.Builder request =
          HttpRequest.newBuilder(
              URI.create("http://" + agent.blockEndpoint() + exchange.getRequestURI()));
      for (String name : new String[] {"Authorization", "Sealift-Agent", "Range"}) {
        request.header(name, asked.getFirst(name));
      }
      HttpResponse<byte[]> answer =
          client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
      answer
          .headers()
          .firstValue("Content-Range")
          .ifPresent(range -> exchange.getResponseHeaders().set("Content-Range", range));
      exchange.sendResponseHeaders(answer.statusCode(), answer.body().length);
      exchange.getResponseBody().write(answer.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
