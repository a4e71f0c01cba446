package io.sealift.coordinator.problem;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.coordinator.state.Webhook.Event;
import io.sealift.net.dial.Urls;
import io.sealift.protocol.api.WebhookFormat;
import io.sealift.runtime.json.StrictJson;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The differences between chats: their URLs, request bodies, markup and size limits. */
final class ChatFormats {
  private static final int MAX_EVENTS = 10;

  /** The space reserved for an ellipsis, and for the line that counts the omitted events. */
  private static final int FOOTER_BYTES = 60;

  private ChatFormats() {}

  /** Recognizes a chat by its URL. Returns {@code JSON} for all other URLs. */
  static WebhookFormat detect(URI url) {
    String query = Urls.decode(Objects.toString(url.getRawQuery(), ""));
    String address = (Urls.host(url) + url.getPath() + "?" + query).toLowerCase(Locale.ROOT);
    return Stream.of(WebhookFormat.values())
        .filter(format -> address.matches(urlPattern(format)))
        .findFirst()
        .orElse(WebhookFormat.JSON);
  }

  /** Returns a regular expression for {@code host/path?query}. */
  private static String urlPattern(WebhookFormat format) {
    return switch (format) {
      case JSON -> "";
      case SLACK -> "(hooks\\.slack\\.com/|[^/]*discord[^?]*/slack\\?).*";
      // Microsoft has moved the workflows between domains, but their trigger has kept its name.
      case TEAMS -> ".*/triggers/manual\\b.*|[^/]*\\.webhook\\.office\\.com/.*";
      case DISCORD -> "(\\w+\\.)?discord(app)?\\.com/.*";
      case GOOGLE -> "chat\\.googleapis\\.com/.*";
      case TELEGRAM -> "api\\.telegram\\.org/.*";
      case NTFY -> "[^/]*\\bntfy\\b.*";
      case GOTIFY -> "[^?]*/message\\?token=.*";
      case DINGTALK -> "oapi\\.dingtalk\\.com/.*";
      case WECOM -> "qyapi\\.weixin\\.qq\\.com/.*";
      case FEISHU -> "open\\.(feishu\\.cn|larksuite\\.com)/.*";
    };
  }

  static String contentType(WebhookFormat format) {
    return format == WebhookFormat.NTFY ? "text/plain; charset=utf-8" : "application/json";
  }

  /**
   * Returns the body of a request. Only {@code JSON} contains the events, because some chats refuse
   * unknown fields.
   *
   * @param texts the unescaped text of each event
   */
  static byte[] body(WebhookFormat format, List<String> texts, List<Event> events) {
    String text =
        joinWithinLimit(
            texts.stream().map(eventText -> escape(format, eventText)).toList(), maxBytes(format));
    return switch (format) {
      case JSON -> StrictJson.bytes(Map.of("text", text, "events", events));
      case SLACK, GOOGLE, TELEGRAM -> StrictJson.bytes(Map.of("text", text));
      case TEAMS -> StrictJson.bytes(adaptiveCard(text));
      case DISCORD -> StrictJson.bytes(Map.of("content", text));
      case NTFY -> text.getBytes(UTF_8);
      case GOTIFY -> StrictJson.bytes(Map.of("message", text));
      case DINGTALK, WECOM ->
          StrictJson.bytes(Map.of("msgtype", "text", "text", Map.of("content", text)));
      case FEISHU -> StrictJson.bytes(Map.of("msg_type", "text", "content", Map.of("text", text)));
    };
  }

  /** Each line gets its own block, because Teams ignores single line breaks. */
  private static Map<String, ?> adaptiveCard(String text) {
    var blocks = text.lines().map(line -> Map.of("type", "TextBlock", "text", line, "wrap", true));
    var card = Map.of("type", "AdaptiveCard", "version", "1.2", "body", blocks.toList());
    var attachment =
        Map.of("contentType", "application/vnd.microsoft.card.adaptive", "content", card);
    return Map.of("type", "message", "attachments", List.of(attachment));
  }

  /**
   * Breaks markup, so that untrusted names cannot mention people or disguise links. Only Slack's
   * form has HTML entities, and other chats would show them literally.
   */
  private static String escape(WebhookFormat format, String text) {
    boolean hasEntities = format == WebhookFormat.JSON || format == WebhookFormat.SLACK;
    return (hasEntities ? text.replace("&", "&amp;").replace("<", "&lt;") : text)
        .replaceAll("[<@\\]]", "$0\u200b");
  }

  /** Discord takes 2,000 characters, WeCom 2,048 bytes, and the other chats at least 4,000. */
  private static int maxBytes(WebhookFormat format) {
    return format == WebhookFormat.DISCORD || format == WebhookFormat.WECOM ? 2000 : 4000;
  }

  /**
   * Joins as many texts as fit, and counts the others. A chat would refuse a longer message at each
   * retry, and so block all later events.
   */
  private static String joinWithinLimit(List<String> texts, int maxBytes) {
    for (int count = Math.min(texts.size(), MAX_EVENTS); ; count--) {
      CharBuffer text = CharBuffer.wrap(String.join("\n", texts.subList(0, count)));
      ByteBuffer buffer = ByteBuffer.allocate(maxBytes - FOOTER_BYTES);
      boolean fits = UTF_8.newEncoder().encode(text, buffer, true).isUnderflow();
      if (fits || count == 1) {
        int omitted = texts.size() - count;
        return text.flip()
            + (fits ? "" : "…")
            + (omitted > 0
                ? "\nSealift: %d more events. See sealift status.".formatted(omitted)
                : "");
      }
    }
  }
}
