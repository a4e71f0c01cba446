package io.sealift.coordinator.problem;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.Webhook.Event;
import io.sealift.coordinator.state.Webhook.EventType;
import io.sealift.model.RandomIdSource;
import io.sealift.net.dial.ProxySettings;
import io.sealift.protocol.api.WebhookFormat;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The receiver is the client's proxy, so it gets the requests for the real URLs of all chats. */
final class WebhookClientTest {
  private final Receiver receiver = new Receiver();
  private final WebhookClient client;

  WebhookClientTest(@TempDir Path directory) throws IOException {
    var proxy = new ProxySettings(Map.of("HTTP_PROXY", receiver.origin()));
    var transport = new HttpWebhookTransport(proxy);
    // The receiver has no TLS.
    client =
        new WebhookClient(
            SecretSealer.open(directory.resolve("key")),
            new RandomIdSource(),
            (url, type, body) ->
                transport.send(
                    URI.create(url.toString().replaceFirst("^https", "http")), type, body));
  }

  @AfterEach
  void stop() {
    receiver.close();
  }

  private Webhook hook(String address) {
    return client.create("https://" + address, Optional.empty());
  }

  private JsonNode post(Webhook webhook, int count, String version) {
    var event =
        new Event(
            EventType.VERSION_RELEASED, Instant.EPOCH, Optional.empty(), Optional.of(version));
    assertThat(client.post(webhook, Collections.nCopies(count, event)).join()).isEmpty();
    return receiver.messages.get(0);
  }

  private String refusal(String address, int status, String answer) {
    receiver.status = status;
    receiver.answer = answer;
    return client.post(hook(address), List.of()).join().orElseThrow().explanation();
  }

  @ParameterizedTest
  @CsvSource({
    "hooks.slack.com/services/T/B/x, SLACK, /text",
    "mattermost.example/hooks/ntfy, JSON, /text",
    "a.logic.azure.com:443/workflows/1/triggers/manual/paths, TEAMS,"
        + " /attachments/0/content/body/0/text",
    "a.api.powerplatform.com/x?sp=%2Ftriggers%2Fmanual%2Frun, TEAMS,"
        + " /attachments/0/content/body/0/text",
    "a.webhook.office.com/webhookb2/1@2/x, TEAMS, /attachments/0/content/body/0/text",
    "Discord.com/api/webhooks/1/x?thread_id=2, DISCORD, /content",
    "discord.com/api/webhooks/1/x/slack, SLACK, /text",
    "discord.com.example/x, JSON, /text",
    "chat.googleapis.com/v1/spaces/a/messages?key=x, GOOGLE, /text",
    "api.telegram.org/bot1:x/sendMessage?chat_id=@shop, TELEGRAM, /text",
    "ntfy.example.com/images, NTFY, ''",
    "push.example/message?token=x, GOTIFY, /message",
    "oapi.dingtalk.com/robot/send?access_token=x, DINGTALK, /text/content",
    "qyapi.weixin.qq.com/cgi-bin/webhook/send?key=x, WECOM, /text/content",
    "open.larksuite.com/open-apis/bot/v2/hook/x, FEISHU, /content/text"
  })
  void eachChatGetsTheTextWhereItReadsIt(String address, WebhookFormat format, String field) {
    Webhook webhook = hook(address);
    JsonNode message = post(webhook, 1, "web:7");

    assertThat(webhook.format()).contains(format);
    assertThat(message.at(field).asText()).isEqualTo("Sealift has released web:7.");
    assertThat(message.has("events")).isEqualTo(format == WebhookFormat.JSON);
  }

  @Test
  void aWebhookOfTheFirstReleaseKeepsItsFormat() {
    post(hook("a.logic.azure.com/triggers/manual").withFormat(Optional.empty()), 1, "web:7");
    assertThat(receiver.events()).containsExactly("VERSION_RELEASED web:7");
  }

  @ParameterizedTest
  @CsvSource({"discord.com/x, /content, 2000, 100, 194", "ntfy.sh/x, '', 4096, 5000, 199"})
  void aStormFitsTheChatsLimit(String address, String field, int limit, int letters, int omitted) {
    String text = post(hook(address), 200, "店".repeat(letters)).at(field).asText();

    assertThat(text.getBytes(UTF_8).length).isBetween(limit / 2, limit);
    assertThat(text).contains(omitted + " more events");
  }

  @Test
  void aChatWithoutEntitiesGetsNoneAndNoMention() {
    assertThat(post(hook("chat.googleapis.com/x"), 1, "R&D <users/all> @all").path("text").asText())
        .contains("R&D")
        .doesNotContain("&lt;", "<users", "@all");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hooks.slack.com/x        | 404 | no webhook
          discord.com/webhook/x    | 404 | {"message": "no webhook", "code": 10015}
          chat.googleapis.com/x    | 400 | {"error": {"code": 400, "message": "no webhook"}}
          api.telegram.org/x       | 400 | {"ok": false, "description": "no webhook"}
          hooks.slack.com/x        | 200 | {"ok": false, "error": "no webhook"}
          oapi.dingtalk.com/x      | 200 | {"errcode": 310000, "errmsg": "no webhook"}
          open.feishu.cn/x         | 200 | {"code": 19001, "msg": "no webhook"}
          """)
  void aRefusalIsQuotedWhateverItsStatus(String address, int status, String answer) {
    assertThat(refusal(address, status, answer))
        .startsWith("HTTP status " + status)
        .endsWith("; the receiver reports: \"no webhook\"");
  }

  @Test
  void aLoginPageIsNoDelivery() {
    assertThat(refusal("ntfy.example/x", 200, "<!DOCTYPE html><p>Sign in"))
        .isEqualTo("HTTP status 200 with a web page");
  }

  @Test
  void aProgramMayConfirmWithAnyBody() {
    receiver.answer = "<html>Thank you";
    assertThat(client.post(hook("own.example/x"), List.of()).join()).isEmpty();
  }

  @Test
  void aQuotationIsOneShortLineWithoutSecrets() {
    String echo = "Cannot POST /s3cr3t?sig=abc%2Fdef (abc/def)\n\033[2J bWU6cHc= me:pw ";

    String server = receiver.origin().replace("http://", "me:pw@");

    assertThat(refusal(server + "/s3cr3t?sig=abc%2Fdef", 404, echo.repeat(1000)))
        .contains("Cannot POST")
        .doesNotContain("s3cr3t", "abc", "bWU6", "pw", "\n", "\033")
        .hasSizeLessThan(400);
  }

  @Test
  void aFailedConnectionNamesItsCause() {
    assertThat(refusal("127.0.0.1:1/x", 200, "")).startsWith("no answer; ").contains("refused");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"me:secret@alerts.invalid/a", "chat.invalid/TOKEN", "chat.invalid?token=x"})
  void aUrlWithoutTlsIsRefusedAndAStoredOneGetsNothing(String address) {
    String url = "http://" + address;
    assertThatThrownBy(() -> client.create(url, Optional.empty()))
        .hasMessageContaining("must be https://");

    Webhook webhook = hook(address);
    Webhook stored = webhook.withSealedUrl(client.sealer().seal(webhook.webhookId(), url));

    assertThat(client.post(stored, List.of()).join().orElseThrow().summary())
        .contains("has no TLS");
    assertThat(receiver.messages).isEmpty();
  }
}
