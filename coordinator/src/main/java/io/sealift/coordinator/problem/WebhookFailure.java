package io.sealift.coordinator.problem;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sealift.net.dial.Urls;
import io.sealift.net.dial.WebUrl;
import io.sealift.net.http.BufferedResponse;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.protocol.api.WebhookFormat;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.tls.SystemTrustStore;
import java.io.IOException;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Why a message did not reach a webhook.
 *
 * @param summary a fixed phrase, which is safe to store and to send to other webhooks
 * @param quotation the words of the receiver or of the connection, without secrets. They are not
 *     stored, because they may differ at each retry
 */
public record WebhookFailure(String summary, Optional<String> quotation) {
  private static final int MAX_READ_CHARACTERS = 4096;
  private static final int MAX_QUOTED_CHARACTERS = 300;
  private static final Pattern WEB_PAGE = Pattern.compile("(?i)\\s*<(!doctype html|html)");

  /** Separates a URL's possible secrets. Parameter names and a few common words are none. */
  private static final Pattern SECRET_SEPARATOR =
      Pattern.compile("[?&]\\w+=|/(?:message|webhook|workflow)s?(?=[/?])|[/?&:]");

  /** Returns the summary and the quotation as one line. */
  public String explanation() {
    return summary + quotation.map(text -> "; " + text).orElse("");
  }

  /** Returns the failure that a response means, or empty if the receiver accepted the message. */
  static Optional<WebhookFailure> of(BufferedResponse response, WebhookFormat format, URI url) {
    JsonNode json = parse(response);
    boolean isPage = WEB_PAGE.matcher(response.text()).lookingAt();
    // Some chats refuse with status 200, and so does a login page in front of a chat.
    boolean hasError =
        !json.path("ok").asBoolean(true)
            || json.path(format == WebhookFormat.FEISHU ? "code" : "errcode").asInt() != 0;
    boolean isSuccess = response.status() / 100 == 2;
    // The user's own program may answer with any body.
    if (isSuccess && (format == WebhookFormat.JSON || !(isPage || hasError))) {
      return Optional.empty();
    }
    String status = "HTTP status " + response.status();
    if (isPage) {
      return Optional.of(new WebhookFailure(status + " with a web page", Optional.empty()));
    }
    String reason =
        Stream.of("message", "description", "errorDescription", "errmsg", "msg", "error")
            .map(json::findPath)
            .filter(JsonNode::isTextual)
            .map(JsonNode::asText)
            .findFirst()
            .orElseGet(() -> json.isMissingNode() ? response.text() : json.toString());
    String summary = isSuccess ? status + " with an error" : status;
    return Optional.of(new WebhookFailure(summary, quote("the receiver", reason, url)));
  }

  /** Returns the failure of a request that got no response. */
  static WebhookFailure of(Throwable error, URI url) {
    Throwable cause = Objects.requireNonNullElse(error.getCause(), error);
    return new WebhookFailure(
        cause instanceof SSLException ? tlsFailure() : "no answer",
        quote("the connection", Objects.toString(cause.getMessage(), ""), url));
  }

  private static String tlsFailure() {
    try {
      var _ = SystemTrustStore.ofProcess().authorities();
      return "TLS failed";
    } catch (IOException e) {
      return "TLS failed: the head office trusts no authority";
    }
  }

  private static JsonNode parse(BufferedResponse response) {
    try {
      return StrictJson.mapper().readTree(response.body());
    } catch (IOException notJson) {
      return MissingNode.getInstance();
    }
  }

  /** Quotes a text without the URL's secrets, because many servers repeat a refused request. */
  private static Optional<String> quote(String author, String text, URI url) {
    SecretRedactor redactor = new SecretRedactor();
    SECRET_SEPARATOR
        .splitAsStream(url.getRawPath() + "?" + Objects.toString(url.getRawQuery(), ""))
        .flatMap(part -> Stream.of(part, Urls.decode(part)))
        .forEach(redactor::register);
    String redacted = text;
    if (Urls.userInfo(url).isPresent()) {
      String login = Urls.decode(Urls.userInfo(url).orElseThrow());
      WebUrl.parseRedirect(url.toString())
          .authorization()
          .ifPresent(value -> redactor.register(value.substring("Basic ".length())));
      // Unlike the redactor, also hide a short password. Without a password, the user is a token.
      String password = login.replaceFirst("(?s)^[^:]*:?", "");
      redactor.register(password.isEmpty() ? login.replace(":", "") : "");
      redacted = password.isEmpty() ? redacted : redacted.replace(password, SecretRedactor.HIDDEN);
    }
    redacted =
        redactor.redact(truncate(redacted, MAX_READ_CHARACTERS)).replaceAll("\\s+", " ").strip();
    return redacted.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new UntrustedText(truncate(redacted, MAX_QUOTED_CHARACTERS)).attributedTo(author));
  }

  private static String truncate(String text, int length) {
    return text.length() > length ? text.substring(0, length) + "…" : text;
  }
}
