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
import java.time.Duration;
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
    URI prometheus = cluster.published("http", "prometheus", 9090);
    HttpRequest request =
        HttpRequest.newBuilder(prometheus.resolve("/api/v1/" + what))
            .timeout(Duration.ofSeconds(20))
            .build();
    try {
      HttpResponse<String> answer = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
      return StrictJson.mapper().readTree(answer.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
