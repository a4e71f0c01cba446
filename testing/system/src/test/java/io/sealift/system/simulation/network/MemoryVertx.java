package io.sealift.system.simulation.network;

import io.sealift.runtime.schedule.Worker;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** The event loop, the timers and the listening ports of one agent, on simulated threads. */
final class MemoryVertx {
  private static final int FIRST_FREE_PORT = 40_000;

  final SimulatedProcess process;
  final Worker loop;
  final ContextInternal context;
  private final Map<Integer, Handler<HttpServerRequest>> ports = new HashMap<>();
  private final Set<Long> timers = new HashSet<>();
  private long lastTimer;
  private String certificateSha256 = "";

  MemoryVertx(SimulatedProcess process) {
    this.process = process;
    this.loop = process.worker("event-loop");
    this.context =
        new PartialFake<>(ContextInternal.class)
            .on("promise", call -> Promise.promise())
            .on("owner", call -> null)
            .fluent(
                "runOnContext", call -> loop.execute(() -> call.<Handler<Void>>get(0).handle(null)))
            .build();
  }

  Vertx vertx() {
    return new PartialFake<>(Vertx.class)
        .on("createHttpServer", call -> server())
        .on("getOrCreateContext", call -> context)
        .on("executeBlocking", call -> executeBlocking(call.get(0)))
        .on("setTimer", call -> setTimer(call.<Long>get(0), call.get(1)))
        .on("cancelTimer", call -> timers.remove(call.<Long>get(0)))
        .on("close", call -> Future.succeededFuture())
        .build();
  }

  void show(TlsCertificate certificate) {
    certificateSha256 = certificate.sha256();
  }

  String certificateSha256() {
    return certificateSha256;
  }

  /** Returns the handler of a port, if the port is open. */
  Optional<Handler<HttpServerRequest>> handler(int port) {
    return Optional.ofNullable(process.isAlive() ? ports.get(port) : null);
  }

  private HttpServer server() {
    var requests = new AtomicReference<Handler<HttpServerRequest>>();
    var port = new AtomicInteger();
    var server = new PartialFake<>(HttpServer.class);
    // The handlers of a connection tune and shape its socket, which does not exist here.
    return server
        .fluent("connectionHandler", call -> {})
        .fluent("requestHandler", call -> requests.set(call.get(0)))
        .on(
            "listen",
            call -> {
              int wanted = call.<Integer>get(0);
              port.set(wanted == 0 ? FIRST_FREE_PORT + ports.size() : wanted);
              ports.put(port.get(), requests.get());
              return Future.succeededFuture(server.build());
            })
        .on("actualPort", call -> port.get())
        .on("shutdown", call -> close(port.get()))
        .on("close", call -> close(port.get()))
        .build();
  }

  private Future<Void> close(int port) {
    ports.remove(port);
    return Future.succeededFuture();
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // Vert.x passes each exception to the future.
  private Future<Object> executeBlocking(Callable<Object> work) {
    Promise<Object> promise = Promise.promise();
    process.start(
        "blocking",
        () -> {
          try {
            Object result = work.call();
            loop.execute(() -> promise.complete(result));
          } catch (Exception e) {
            loop.execute(() -> promise.fail(e));
          }
        });
    return promise.future();
  }

  private long setTimer(long millis, Handler<Long> action) {
    long id = ++lastTimer;
    timers.add(id);
    Worker.Work fire =
        () -> {
          if (timers.remove(id)) {
            action.handle(id);
          }
        };
    process.simulation().after(Duration.ofMillis(millis), () -> loop.execute(fire));
    return id;
  }
}
