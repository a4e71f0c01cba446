package io.sealift.system.observability;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.runtime.json.StrictJson;
import io.sealift.testing.InstalledProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A real Prometheus with the shipped rules, a real Alertmanager, and a webhook that receives its
 * notifications. Prometheus scrapes every second. Not thread-safe.
 */
final class MonitoringStack implements AutoCloseable {
  private final List<Process> processes = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<JsonNode> delivered = new CopyOnWriteArrayList<>();
  private final HttpServer webhook =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final String prometheus = "127.0.0.1:" + FreePortFinder.any();
  private final String alertmanager = "127.0.0.1:" + FreePortFinder.any();
  private final Path work;

  MonitoringStack(Path work) throws IOException {
    this.work = work;
    webhook.createContext(
        "/",
        exchange -> {
          StrictJson.mapper()
              .readTree(exchange.getRequestBody().readAllBytes())
              .path("alerts")
              .forEach(delivered::add);
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    webhook.start();
  }

  static void requirePrograms() {
    for (String program : List.of("prometheus", "prometheus-alertmanager")) {
      requireSoftware(InstalledProgram.find(program).isPresent(), program + " is not installed");
    }
  }

  void start(List<URI> coordinators) throws IOException {
    launch(
        "prometheus-alertmanager",
        """
        route: {receiver: webhook, group_by: ["..."], group_wait: 1s}
        receivers: [{name: webhook, webhook_configs: [{url: "http://127.0.0.1:%d/"}]}]
        """
            .formatted(webhook.getAddress().getPort()),
        "--web.listen-address=" + alertmanager,
        "--cluster.listen-address=",
        "--storage.path=" + work.resolve("alerts"));
    launch(
        "prometheus",
        """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: ["%s/*.yml"]
        alerting: {alertmanagers: [{static_configs: [{targets: ["%s"]}]}]}
        scrape_configs: [{job_name: sealift-coordinator, static_configs: [{targets: %s}]}]
        """
            .formatted(
                ObservabilityFiles.PROMETHEUS.resolve("rules").toRealPath(),
                alertmanager,
                StrictJson.text(coordinators.stream().map(URI::getAuthority).toList())),
        "--web.listen-address=" + prometheus,
        "--storage.tsdb.path=" + work.resolve("series"));
  }

  private void launch(String program, String configuration, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(program));
    command.add(
        "--config.file=" + Files.writeString(work.resolve(program + ".yml"), configuration));
    command.addAll(List.of(options));
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(work.resolve(program + ".log").toFile())
            .start());
  }

  /** Returns the alerts that Alertmanager has sent to the webhook. */
  List<JsonNode> delivered() {
    assertThat(processes).as("Prometheus and Alertmanager run").allMatch(Process::isAlive);
    return List.copyOf(delivered);
  }

  /**
   * Returns what the first query of a panel shows now: for each series, the values of its labels in
   * the order of their names, and then its value. The chosen region is south. Grafana shows no
   * series and NaN as "Unknown".
   */
  List<String> shown(String dashboard, String title) throws IOException, InterruptedException {
    JsonNode target =
        StrictJson.mapper()
            .readTree(ObservabilityFiles.DASHBOARDS.resolve(dashboard + ".json").toFile())
            .path("panels")
            .valueStream()
            .filter(panel -> panel.path("title").asText().equals(title))
            .findFirst()
            .orElseThrow()
            .at("/targets/0");
    assertThat(target.path("instant").asBoolean()).as("%s shows the present", title).isTrue();
    String query =
        URLEncoder.encode(target.path("expr").asText().replace("$region", "south"), UTF_8);
    var request =
        HttpRequest.newBuilder(
            URI.create("http://%s/api/v1/query?query=%s".formatted(prometheus, query)));
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return StrictJson.mapper()
        .readTree(response.body())
        .at("/data/result")
        .valueStream()
        .map(MonitoringStack::row)
        .toList();
  }

  private static String row(JsonNode series) {
    return Stream.concat(series.path("metric").valueStream(), Stream.of(series.at("/value/1")))
        .map(JsonNode::asText)
        .collect(Collectors.joining(" | "));
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    webhook.stop(0);
  }
}
