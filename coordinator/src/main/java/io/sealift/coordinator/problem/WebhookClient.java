package io.sealift.coordinator.problem;

import static java.util.stream.Collectors.joining;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.Webhook.Event;
import io.sealift.model.IdSource;
import io.sealift.model.ReadableTime;
import io.sealift.net.dial.Urls;
import io.sealift.net.dial.WebUrl;
import io.sealift.net.http.BufferedResponse;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.WebhookFormat;
import io.sealift.protocol.message.UntrustedText;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Encrypts webhook URLs for the journal, and posts messages to them. The URLs are secrets, so no
 * other class decrypts them. Thread-safe.
 */
public record WebhookClient(SecretSealer sealer, IdSource ids, Transport transport) {

  /**
   * The maximum number of follow-on problems listed in one event. Events must be small, because the
   * journal stores a webhook's whole queue as one record.
   */
  private static final int MAX_CONSEQUENCES = 3;

  /**
   * The accepted webhook URLs; the two groups form the origin. After a password, a second "@" is
   * refused, because a part of an unescaped password would otherwise be shown as the host.
   */
  private static final int MAX_URL_CHARACTERS = 2800;

  /**
   * Creates a webhook record with a new id. The URL is a secret, so it is stored encrypted; only
   * its scheme, host and port stay readable.
   *
   * @param format empty to choose the format by the URL
   * @throws RefusedException with {@code INVALID} unless the URL has HTTPS, or HTTP on loopback
   */
  public Webhook create(String url, Optional<WebhookFormat> format) {
    WebUrl parsed;
    try {
      parsed = WebUrl.parse(url);
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(
          "url", "must be https://[USER:PASSWORD@]HOST/PATH, but " + e.getMessage());
    }
    if (!Urls.isConfidential(parsed.uri())) {
      throw RefusedException.invalid(
          "url", "must be https://, because the URL is a secret; http:// works only on loopback");
    }
    String secretUrl = parsed.uriWithCredentials().toString();
    if (secretUrl.length() > MAX_URL_CHARACTERS) {
      throw RefusedException.invalid(
          "url", "must have at most %d characters".formatted(MAX_URL_CHARACTERS));
    }
    String id = Webhook.ID_PREFIX + ids.next();
    return new Webhook(
        id,
        parsed.uri().getScheme() + "://" + parsed.uri().getRawAuthority(),
        sealer.seal(id, secretUrl),
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.of(format.orElseGet(() -> ChatFormats.detect(parsed.uri()))));
  }

  /** Posts the events to the webhook. Completes with the failure, or empty on success. */
  public CompletableFuture<Optional<WebhookFailure>> post(Webhook webhook, List<Event> events) {
    Optional<URI> url = sealer.unseal(webhook.webhookId(), webhook.sealedUrl()).map(URI::create);
    if (url.isEmpty()) {
      return CompletableFuture.completedFuture(
          Optional.of(new WebhookFailure("secrets.key cannot decrypt its URL", Optional.empty())));
    }

    if (!Urls.isConfidential(url.get())) {
      return CompletableFuture.completedFuture(
          Optional.of(
              new WebhookFailure(
                  "its URL has no TLS; add it again with https://", Optional.empty())));
    }
    WebhookFormat format = webhook.effectiveFormat();
    List<String> texts = events.stream().map(WebhookClient::formatEvent).toList();
    return transport
        .send(url.get(), ChatFormats.contentType(format), ChatFormats.body(format, texts, events))
        .thenApply(response -> WebhookFailure.of(response, format, url.get()))
        .exceptionally(e -> Optional.of(WebhookFailure.of(e, url.get())));
  }

  /** Posts one message. The result must complete within seconds. */
  public interface Transport {
    CompletableFuture<BufferedResponse> send(URI url, String contentType, byte[] body);
  }

  /**
   * Shortens a problem for a webhook, and removes untrusted text of sites and hosts, because no
   * escaping is safe for every chat's markup. {@code sealift status} still shows that text.
   */
  static Problem brief(Problem problem) {
    return problem
        .withDetail(problem.detail().map(UntrustedText::withoutQuotedText))
        .withConsequences(
            problem.consequences().stream()
                .limit(MAX_CONSEQUENCES)
                .map(consequence -> consequence.withDetail(Optional.empty()))
                .toList());
  }

  /**
   * Formats the message for a new problem: its headline, followed by the problems that it causes
   * or, if there are none, by its details.
   */
  private static String formatNewProblem(Problem problem) {
    Stream<String> details =
        problem.consequences().isEmpty()
            ? problem.explanation(ReadableTime::withoutYear).stream()
            : problem.consequences().stream()
                .map(consequence -> consequence.line(ReadableTime::withoutYear));
    return problem.firstLine(ReadableTime::withoutYear)
        + "\n"
        + Stream.concat(details, Stream.of("See sealift status.")).collect(joining(" "));
  }

  /**
   * Inserts a zero-width space after each dot that precedes a letter, so that chat apps do not turn
   * an untrusted host name such as "fix.example" into a link.
   */
  private static String withoutLinks(String text) {
    return text.replaceAll("\\.(?=\\p{L})", ".\u200b");
  }

  private static String formatEvent(Event event) {
    return switch (event.type()) {
      case PROBLEM_BEGAN -> withoutLinks(formatNewProblem(event.problem().orElseThrow()));
      case PROBLEM_ENDED ->
          withoutLinks(
              "Sealift: a problem has ended: %s."
                  .formatted(event.problem().orElseThrow().message()));
      case VERSION_READY ->
          "Sealift: %s is ready, and waits for its approval."
              .formatted(event.version().orElseThrow());
      case VERSION_RELEASED -> "Sealift has released %s.".formatted(event.version().orElseThrow());
      case VERSION_WITHDRAWN ->
          "Sealift has withdrawn %s.".formatted(event.version().orElseThrow());
      case TEST -> "Sealift: this is a test message.";
    };
  }
}
