package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.harness.ComposeCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Base64;
import java.util.stream.StreamSupport;

/** Asks the Prometheus of the cluster. */
public record ComposePrometheus(ComposeCluster cluster) {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /** Whether the query has a result with a number. */
  public boolean answers(String query) {
    try {
      String encoded = URLEncoder.encode(query, StandardCharsets.UTF_8);
      JsonNode series = ask("query?query=" + encoded).path("data").path("result");
      return StreamSupport.stream(series.spliterator(), false)
          .anyMatch(each -> !each.path("value").path(1).asText().equals("NaN"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public JsonNode ask(String what) throws IOException {
    HttpResponse<String> answer =
        get(
            cluster.published("http", "prometheus", 9090).resolve("/api/v1/" + what),
            Files.readString(cluster.monitoringPassword()).strip());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return StrictJson.mapper().readTree(answer.body());
  }

  /** Sends a request as the user "admin", or without a user if the password is empty. */
  static HttpResponse<String> get(URI url, String password) throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(url).timeout(Duration.ofSeconds(20));
    if (!password.isEmpty()) {
      byte[] login = ("admin:" + password).getBytes(StandardCharsets.UTF_8);
      request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    try {
      return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
