package io.sealift.system.simulation.network;

import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.net.http.ResponseHead;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One request and its response, as the agent's handlers see them. Writes never wait for the client.
 */
final class ServerExchange {
  private final MemoryConnection connection;
  private final String method;
  private final String path;
  private final Optional<byte[]> body;
  private final MultiMap requestHeaders = MultiMap.caseInsensitiveMultiMap();
  private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();
  private Handler<Void> beforeHead = none -> {};
  private Handler<Void> onClose = none -> {};
  private int status = 200;
  private boolean hasHead;
  private boolean hasEnded;

  /** Without a body, the client streams one after the head. */
  ServerExchange(
      MemoryConnection connection,
      String method,
      String path,
      Map<String, String> fields,
      Optional<byte[]> body) {
    this.connection = connection;
    this.method = method;
    this.path = path;
    this.body = body;
    requestHeaders.addAll(fields);
    body.ifPresent(bytes -> requestHeaders.set("Content-Length", Integer.toString(bytes.length)));
  }

  HttpServerRequest request(ServerConnection end) {
    HttpServerResponse response = response();
    return new PartialFake<>(HttpServerRequest.class)
        .on("method", call -> HttpMethod.valueOf(method))
        .on("path", call -> path)
        .on("uri", call -> path)
        .on("query", call -> null)
        .on("remoteAddress", call -> null)
        .on("headers", call -> requestHeaders)
        .on("getHeader", call -> requestHeaders.get(call.<CharSequence>get(0)))
        .on("body", call -> Future.succeededFuture(Buffer.buffer(body.orElseThrow())))
        .on("isEnded", call -> true)
        .on("connection", call -> end)
        .on("response", call -> response)
        .build();
  }

  private HttpServerResponse response() {
    return new PartialFake<>(HttpServerResponse.class)
        .fluent("setStatusCode", call -> status = call.<Integer>get(0))
        .fluent(
            "putHeader", call -> headers.set(call.<CharSequence>get(0), call.<CharSequence>get(1)))
        .fluent("setChunked", call -> {})
        .fluent("endHandler", call -> {})
        .fluent("headersEndHandler", call -> beforeHead = call.get(0))
        .fluent("closeHandler", call -> onClose = call.get(0))
        .on("headers", call -> headers)
        .on("closed", call -> connection.isClosedAtServer())
        .on("write", call -> write(call.<Buffer>get(0).getBytes(), ResponseHead.CHUNKED))
        .on(
            "end",
            call ->
                end(
                    call.all().isEmpty()
                        ? new byte[0]
                        : call.<String>get(0).getBytes(StandardCharsets.UTF_8)))
        .on("sendFile", call -> sendFile(call.get(0), call.<Long>get(1), call.<Long>get(2)))
        .build();
  }

  void closedByClient() {
    onClose.handle(null);
  }

  private Future<Void> sendFile(FileChannel file, long position, long length) {
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(length));
    try {
      WritableSegmentFile.readFully(file, bytes, position);
    } catch (IOException e) {
      return Future.failedFuture(e);
    }
    return end(bytes.array());
  }

  private Future<Void> end(byte[] bytes) {
    Future<Void> written = write(bytes, bytes.length);
    hasEnded = true;
    connection.responseEnded();
    return written;
  }

  private Future<Void> write(byte[] bytes, long contentLength) {
    if (hasEnded) {
      throw new IllegalStateException("the response to %s has ended".formatted(path));
    }
    if (!hasHead) {
      hasHead = true;
      beforeHead.handle(null);
      Map<String, String> fields = new HashMap<>();
      headers.forEach((name, value) -> fields.put(name.toLowerCase(Locale.ROOT), value));
      connection.respond(new ResponseHead(status, contentLength, fields));
    }
    connection.respond(bytes);
    return Future.succeededFuture();
  }
}
