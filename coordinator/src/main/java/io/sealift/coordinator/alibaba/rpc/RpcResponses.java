package io.sealift.coordinator.alibaba.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.http.HttpExchange;
import io.sealift.coordinator.http.RequestPipeline;
import io.sealift.coordinator.http.RequestPipeline.ErrorResponse;
import io.sealift.coordinator.http.Response;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates responses as JSON or XML. */
final class RpcResponses {
  /** The format of a response. */
  enum Format {
    JSON,
    XML
  }

  private RpcResponses() {}

  static Response success(
      HttpExchange exchange, RpcRequest request, String action, ObjectNode fields) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.put("RequestId", exchange.requestId());
    body.setAll(fields);
    return of(200, exchange, request.format(), action + "Response", body);
  }

  /**
   * Converts a failure to Alibaba Cloud's error response. Logs the failure if it indicates a bug in
   * the server.
   */
  static ErrorResponse error(
      HttpExchange exchange, RpcRequest request, @Nullable Throwable failure) {
    RpcException error =
        failure instanceof RpcException rpcException
            ? rpcException
            : RpcErrorMapper.of(
                request.product(), request.action(), RequestPipeline.refusal(exchange, failure));
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.put("RequestId", exchange.requestId());
    body.put("HostId", request.host());
    body.put("Code", error.code());
    body.put("Message", error.reason());
    body.setAll(error.fields().node());
    if (request.product() == AlibabaProduct.KMS) {
      body.put("HttpStatus", error.status());
    }
    body.put(
        "Recommend",
        "https://api.aliyun.com/troubleshoot?q=%s&product=%s&requestId=%s"
            .formatted(error.code(), request.product().title(), exchange.requestId()));
    return new ErrorResponse(
        error.code(), of(error.status(), exchange, request.format(), "Error", body));
  }

  private static Response of(
      int status, HttpExchange exchange, Format format, String root, ObjectNode body) {
    Map<String, String> headers = Map.of("x-acs-request-id", exchange.requestId());
    if (format == Format.JSON) {
      return new Response.Json(status, body, headers);
    }
    StringBuilder xml = new StringBuilder("<?xml version='1.0' encoding='UTF-8'?>");
    appendElement(xml, root, body);
    return new Response.Raw(
        status, "text/xml;charset=utf-8", Buffer.buffer(xml.toString()), headers);
  }

  /** Writes an object as nested elements, and a list as repeated elements. */
  private static void appendElement(StringBuilder xml, String name, JsonNode value) {
    if (value.isArray()) {
      value.forEach(item -> appendElement(xml, name, item));
      return;
    }
    xml.append('<').append(name).append('>');
    if (value.isObject()) {
      for (Map.Entry<String, JsonNode> field : value.properties()) {
        appendElement(xml, field.getKey(), field.getValue());
      }
    } else {
      appendEscaped(xml, value.asText());
    }
    xml.append("</").append(name).append('>');
  }

  private static void appendEscaped(StringBuilder xml, String text) {
    text.codePoints()
        .forEach(c -> {
          switch (c) {
            case '&' -> xml.append("&amp;");
            case '<' -> xml.append("&lt;");
            case '>' -> xml.append("&gt;");
            default -> xml.appendCodePoint(isValidXmlChar(c) ? c : '?');
          }
        });
  }

  // Whether XML 1.0 allows this code point. Others are illegal even when escaped.
  private static boolean isValidXmlChar(int c) {
    return c == '\t'
        || c == '\n'
        || c == '\r'
        || (c >= 0x20 && c < 0xD800)
        || (c >= 0xE000 && c < 0xFFFE)
        || c >= 0x10000;
  }
}
