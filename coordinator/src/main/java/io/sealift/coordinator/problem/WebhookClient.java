package io.sealift.coordinator.problem;

import static java.util.stream.Collectors.joining;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.Webhook.Event;
import io.sealift.model.IdSource;
import io.sealift.model.ReadableTime;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.HttpCall;
import io.sealift.net.http.HttpTarget;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.StrictJson;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.security.tls.SystemTrustStore;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Encrypts webhook URLs for the journal, and posts messages to them. The URLs are secrets, so no
 * other class decrypts them. Thread-safe.
 */
public record WebhookClient(SecretSealer sealer, IdSource ids) {
  /**
   * The timeout of a delivery. It must be shorter than the command line's request timeout, so that
   * a test of a webhook can report the failure.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  private static final int MOST_EVENTS = 10;

  /**
   * The maximum number of follow-on problems listed in one event. Events must be small, because the
   * journal stores a webhook's whole queue as one record.
   */
  private static final int MOST_CONSEQUENCES = 3;

  private static final int MAX_ANSWER_BYTES = 1 << 20;

  /**
   * The accepted webhook URLs. A {@code user:password@} part is refused, because the HTTP client
   * would silently drop it.
   */
  private static final Pattern URL =
      Pattern.compile("(https?://[^/?#@]{1,255})([/?][!-~]{0,2000})?");

  /**
   * Creates a webhook record with a new id. The URL is a secret, so it is stored encrypted; only
   * its scheme, host and port stay readable.
   *
   * @throws RefusedException with {@code INVALID} unless the URL is an HTTP or HTTPS URL without
   *     user and password
   */
  public Webhook create(String url) {
    Matcher parts = URL.matcher(url);
    try {
      if (parts.matches() && new URI(url).parseServerAuthority().getPort() < 1 << 16) {
        String id = "wh-" + ids.next();
        return new Webhook(
            id, parts.group(1), sealer.seal(id, url), List.of(), List.of(), Optional.empty());
      }
    } catch (URISyntaxException e) {
      // The exception is dropped, because its message contains the secret URL.
    }
    throw RefusedException.invalid("url", "must be http(s)://HOST/PATH, without user or password");
  }

  /**
   * Posts the events to the webhook. Completes with the reason of a failure, or empty on success.
   */
  public CompletableFuture<Optional<String>> post(Webhook hook, List<Event> events) {
    Optional<URI> url = sealer.unseal(hook.webhookId(), hook.sealedUrl()).map(URI::create);
    if (url.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.of("secrets.key cannot decrypt its URL"));
    }

    String body = StrictJson.text(Map.of("text", text(events), "events", events));
    return send(url.get(), body)
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .thenApply(BufferedResponse::status)
        .thenApply(
            status ->
                status / 100 == 2 ? Optional.<String>empty() : Optional.of("HTTP status " + status))
        // Use a fixed text, because the exception's message may contain the secret URL.
        .exceptionally(
            e -> Optional.of(e.getCause() instanceof SSLException ? tlsFailure() : "no answer"));
  }

  private static String tlsFailure() {
    try {
      var unused = SystemTrustStore.ofProcess().authorities();
      return "TLS failed";
    } catch (IOException e) {
      return "TLS failed: the head office trusts no authority";
    }
  }

  private static CompletableFuture<BufferedResponse> send(URI url, String body) {
    try {
      var server = HttpTarget.of(url, Optional.empty(), ProxySettings.NONE);
      return new HttpCall("POST", url, Map.of("content-type", "application/json"), server, TIMEOUT)
          .fetch(body.getBytes(StandardCharsets.UTF_8), MAX_ANSWER_BYTES);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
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
                .limit(MOST_CONSEQUENCES)
                .map(one -> one.withDetail(Optional.empty()))
                .toList());
  }

  private static String text(List<Event> events) {
    String lines =
        events.stream().limit(MOST_EVENTS).map(WebhookClient::line).collect(joining("\n"));
    int more = events.size() - MOST_EVENTS;
    // Escape chat markup, so that untrusted names cannot @-mention people or create disguised
    // links.
    return lines.replace("&", "&amp;").replace("<", "&lt;").replaceAll("[@\\]]", "$0\u200b")
        + (more > 0 ? "\nSealift: %d more events. See sealift status.".formatted(more) : "");
  }

  /**
   * Formats the message for a new problem: its headline, followed by the problems that it causes
   * or, if there are none, by its details.
   */
  private static String began(Problem problem) {
    Stream<String> more =
        problem.consequences().isEmpty()
            ? problem.explanation(ReadableTime::withoutYear).stream()
            : problem.consequences().stream().map(one -> one.line(ReadableTime::withoutYear));
    return problem.firstLine(ReadableTime::withoutYear)
        + "\n"
        + Stream.concat(more, Stream.of("See sealift status.")).collect(joining(" "));
  }

  /**
   * Inserts a zero-width space after each dot that precedes a letter, so that chat apps do not turn
   * an untrusted host name such as "fix.example" into a link.
   */
  private static String withoutLinks(String text) {
    return text.replaceAll("\\.(?=\\p{L})", ".\u200b");
  }

  private static String line(Event event) {
    return switch (event.type()) {
      case PROBLEM_BEGAN -> withoutLinks(began(event.problem().orElseThrow()));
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
