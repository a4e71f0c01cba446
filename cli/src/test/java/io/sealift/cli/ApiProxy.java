package io.sealift.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sealift.coordinator.api.MemoryCoordinator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * A proxy in front of the real API. It records requests, and adds the faults that a test asks for.
 * A test selects requests by a regular expression for {@code METHOD path}, with or without the
 * query.
 */
public final class ApiProxy implements AutoCloseable {
  /** One request as it came. */
  public record Request(String method, String target, String body) {
    boolean matches(String pattern) {
      return (method + " " + target).matches("(%s)(\\?.*)?".formatted(pattern));
    }
  }

  private record Answer(int status, String body) {}

  private interface Upstream {
    Answer send() throws IOException;
  }

  private interface Fault {
    Answer answer(Upstream next) throws IOException;
  }

  private record Rule(String pattern, Fault fault) {}

  public final List<Request> seen = new CopyOnWriteArrayList<>();
  private final List<Rule> rules = new CopyOnWriteArrayList<>();
  private final MemoryCoordinator coordinator;
  // A step may run a command, which sends requests of its own.
  private final Executor threads = task -> new Thread(task, "api-proxy").start();
  private HttpServer server;

  ApiProxy(MemoryCoordinator coordinator) {
    this.coordinator = coordinator;
    this.server = listen(0);
  }

  public String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Returns the bodies of these requests. */
  public List<JsonNode> bodies(String pattern) {
    return seen.stream()
        .filter(request -> request.matches(pattern))
        .map(request -> CliRun.parse(request.body()))
        .toList();
  }

  /** Changes the body of each successful answer. */
  public void alter(String pattern, Consumer<ObjectNode> change) {
    alterIf(pattern, true, change);
  }

  /** Changes the body of each refusal. */
  public void alterRefusals(String pattern, Consumer<ObjectNode> change) {
    alterIf(pattern, false, change);
  }

  private void alterIf(String pattern, boolean succeeded, Consumer<ObjectNode> change) {
    rules.add(
        new Rule(
            pattern,
            next -> {
              Answer real = next.send();
              if ((real.status() < 300) == succeeded
                  && CliRun.parse(real.body()) instanceof ObjectNode body) {
                change.accept(body);
                return new Answer(real.status(), body.toString());
              }
              return real;
            }));
  }

  /** Changes the status of each answer. */
  public void alterStatus(String pattern, int status) {
    rules.add(new Rule(pattern, next -> new Answer(status, next.send().body())));
  }

  /** Answers this many requests with a bare status. They do not reach the API. */
  public void refuse(String pattern, int status, int times) {
    AtomicInteger left = new AtomicInteger(times);
    rules.add(
        new Rule(
            pattern, next -> left.getAndDecrement() > 0 ? new Answer(status, "") : next.send()));
  }

  /** The first request reaches the API, but its client gets the status of a broken gateway. */
  public void loseAnswer(String pattern) {
    AtomicInteger count = new AtomicInteger();
    rules.add(
        new Rule(
            pattern,
            next -> {
              Answer real = next.send();
              return count.getAndIncrement() == 0 ? new Answer(502, "") : real;
            }));
  }

  /** Runs a step before each request reaches the API. The step gets its number, from 1. */
  public void before(String pattern, IntConsumer step) {
    AtomicInteger count = new AtomicInteger();
    rules.add(
        new Rule(
            pattern,
            next -> {
              step.accept(count.incrementAndGet());
              return next.send();
            }));
  }

  /** Ends all faults, and forgets the requests. */
  public void reset() {
    rules.clear();
    seen.clear();
  }

  /** Listens on the same port again, after {@link #close}. */
  public void reopen() {
    server = listen(server.getAddress().getPort());
  }

  private HttpServer listen(int port) {
    try {
      HttpServer listening =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
      listening.createContext("/", this::answer);
      listening.setExecutor(threads);
      listening.start();
      return listening;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      Request request =
          new Request(
              exchange.getRequestMethod(),
              exchange.getRequestURI().toString(),
              new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      seen.add(request);
      Upstream chain = () -> forward(request, exchange);
      for (Rule rule : rules) {
        Upstream next = chain;
        chain = request.matches(rule.pattern()) ? () -> rule.fault().answer(next) : next;
      }
      Answer answer = chain.send();
      byte[] body = answer.body().getBytes(UTF_8);
      // On a reused connection, each answer would wait 40 ms for a delayed acknowledgement.
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Uses a socket, because the JDK's clients replace the host header, which is signed. */
  private Answer forward(Request request, HttpExchange exchange) throws IOException {
    coordinator.catchUp();
    StringBuilder text = new StringBuilder(request.method() + " " + request.target());
    text.append(" HTTP/1.1\r\nConnection: close\r\n");
    exchange
        .getRequestHeaders()
        .forEach((name, values) -> {
          if (!name.equals("Connection")) {
            text.append(name).append(": ").append(values.get(0)).append("\r\n");
          }
        });
    try (Socket api = new Socket(InetAddress.getLoopbackAddress(), coordinator.port())) {
      api.getOutputStream().write((text + "\r\n" + request.body()).getBytes(UTF_8));
      String[] parts = new String(api.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
      return new Answer(Integer.parseInt(parts[0].split(" ", 3)[1]), parts[1]);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
