package io.sealift.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.ClientSettings;
import io.sealift.client.NoCoordinatorException;
import io.sealift.client.RestFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Empty;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.SitesJson;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.HostApi.DiskPassphrase;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.TrustedAuthorities;
import io.sealift.system.harness.Unchecked;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** What users do with a cluster: REST calls and commands. */
public final class ClusterClient {
  public static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The digest of a disk for an import that is refused, or never completed. */
  public static final String ANY_DIGEST = "sld1-" + "0".repeat(64);

  private static final Duration POLL = Duration.ofMillis(50);

  private final ClientSettings settings;
  private final ApiClient rest;
  private final Duration timeout;

  public ClusterClient(ClientSettings settings) {
    this(settings, TIMEOUT);
  }

  /** Waits this long for a job, and a quarter of it for a coordinator that is away. */
  public ClusterClient(ClientSettings settings, Duration timeout) {
    this.settings = settings;
    this.timeout = timeout;
    this.rest = new ApiClient(settings, timeout.dividedBy(4));
  }

  ApiClient rest() {
    return rest;
  }

  ClientSettings settings() {
    return settings;
  }

  /** A client of the same cluster with another access key. */
  ClusterClient as(AccessKey key) {
    return new ClusterClient(new ClientSettings(settings.endpoint(), key, settings.authorities()));
  }

  /** Returns the access key that a command or the API has just created. */
  public static AccessKey accessKey(JsonNode created) {
    return new AccessKey(
        created.required("accessKeyId").asText(), created.required("accessKeySecret").asText());
  }

  /** Returns a new HTTP client that trusts the cluster. */
  HttpClient http() throws IOException {
    HttpClient.Builder http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (settings.authorities().isPresent()) {
      http.sslContext(TrustedAuthorities.context(settings.authorities().get()));
    }
    return http.build();
  }

  /** What a command line finds in its environment. */
  public Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>();
    environment.put(ClientSettings.ENDPOINT, settings.endpoint().toString());
    environment.put(ClientSettings.ACCESS_KEY_ID, settings.accessKey().id());
    environment.put(ClientSettings.ACCESS_KEY_SECRET, settings.accessKey().secret());
    settings
        .authorities()
        .ifPresent(file -> environment.put(ClientSettings.AUTHORITIES, file.toString()));
    return environment;
  }

  /** Imports a disk as an image and returns its id. */
  public String importImage(String region, String name, Path file, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of("image", "import", "--json", "--region", region, "--name", name));
    arguments.addAll(Arrays.asList(more));
    arguments.add(file.toString());
    return run(arguments.toArray(String[]::new)).json().path("imageId").asText();
  }

  /** Exports the system disk of an image. */
  public Path exportImage(String imageId, String region, Path output) {
    export(imageId, region, output).succeeded();
    return output;
  }

  /** Exports an image, well or not. */
  Terminal.Ended export(String imageId, String region, Path output) {
    awaitSites();
    return run("image", "export", "--json", "--region", region, "--output=" + output, imageId);
  }

  /** Runs a command in this process. It may fail. */
  Terminal.Ended run(String... arguments) {
    return Terminal.runHere(environment(), "", arguments);
  }

  /** Runs a command that must succeed, and returns its standard output. */
  String output(String... arguments) {
    return run(arguments).succeeded().out();
  }

  public JsonNode get(String path) {
    return get(path, Map.of());
  }

  /** Why the coordinator is not ready; empty when it is. */
  String whyNotReady() throws IOException, InterruptedException {
    try {
      new ApiClient(settings, Duration.ZERO).call(SiteApi.READY);
      return "";
    } catch (RestFailure | NoCoordinatorException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** The ids of a region's images. */
  List<String> images(String region) {
    List<String> ids = new ArrayList<>();
    get("/v1/images", Map.of("region", region))
        .path("images")
        .forEach(image -> ids.add(image.path("imageId").asText()));
    return ids;
  }

  public JsonNode get(String path, Map<String, String> query) {
    return Unchecked.get(() -> raw("GET", path, query));
  }

  /** Sends and returns plain JSON, so that the tests also fix the names that other clients use. */
  private JsonNode raw(String method, String path, Object request)
      throws IOException, InterruptedException {
    return ApiJson.tree(
        rest.call(new ApiRoute<>(method, path, Empty.class, method.equals("GET")), request));
  }

  /** Calls a route with the records of the API. */
  public <Q, A> A call(ApiRoute<Q, A> route, Q request) {
    return Unchecked.get(() -> rest.call(route, request));
  }

  public JsonNode post(String path) throws IOException, InterruptedException {
    return post(path, object());
  }

  public JsonNode post(String path, JsonNode body) throws IOException, InterruptedException {
    return raw("POST", path, body);
  }

  public void delete(String path, Map<String, String> query)
      throws IOException, InterruptedException {
    raw("DELETE", path, query);
  }

  public static ObjectNode object() {
    return StrictJson.mapper().createObjectNode();
  }

  /** A request of a plain copy to these regions. */
  public static ObjectNode copy(String imageId, String sourceRegion, String... targets) {
    ObjectNode request = object().put("requestToken", "t-" + UUID.randomUUID());
    request.put("region", sourceRegion).put("imageId", imageId);
    Arrays.stream(targets)
        .forEach(region -> request.withArray("targets").addObject().put("region", region));
    return request;
  }

  /**
   * Gives each target a new name. Without that, a region that has the image would receive nothing.
   */
  public static ObjectNode renamed(ObjectNode request) {
    String name = "copy-" + UUID.randomUUID();
    request.withArray("targets").forEach(target -> ((ObjectNode) target).put("name", name));
    return request;
  }

  /** A request of a copy that also goes to regions that have the image. */
  public static ObjectNode newCopy(String imageId, String sourceRegion, String... targets) {
    return renamed(copy(imageId, sourceRegion, targets));
  }

  /** Adds an encrypted target, under the region's service key where the key is empty. */
  public static ObjectNode withEncrypted(ObjectNode request, String region, String keyId) {
    ObjectNode target =
        request.withArray("targets").addObject().put("region", region).put("encrypt", true);
    if (!keyId.isEmpty()) {
      target.put("keyId", keyId);
    }
    return request;
  }

  /** Submits a copy and returns the job's id. */
  public String submit(JsonNode request) throws IOException, InterruptedException {
    return post("/v1/jobs", request).path("jobId").asText();
  }

  public JsonNode job(String jobId) {
    return get("/v1/jobs/" + jobId);
  }

  /** One region's part of a job. */
  JsonNode target(String jobId, String region) {
    return target(job(jobId), region);
  }

  public static Stream<JsonNode> targets(JsonNode job) {
    return job.required("targets").valueStream();
  }

  public static long bytesDone(JsonNode job) {
    return targets(job).mapToLong(target -> target.path("bytesDone").asLong()).sum();
  }

  static JsonNode target(JsonNode job, String region) {
    for (JsonNode target : job.path("targets")) {
      if (target.path("region").asText().equals(region)) {
        return target;
      }
    }
    throw new AssertionError("no target in " + region + ": " + job);
  }

  /** The image that the job's target becomes. */
  public String imageOf(String jobId, String region) {
    return target(jobId, region).path("imageId").asText();
  }

  /** The system disk's snapshot of the job's target. */
  public String snapshotOf(String jobId, String region) {
    return target(jobId, region).path("snapshotIds").path(0).asText();
  }

  /** The job, once it has ended. */
  public JsonNode awaitEnd(String jobId) {
    return awaitJob(jobId, job -> !job.path("state").asText().equals("RUNNING"));
  }

  public JsonNode awaitSucceeded(String jobId) {
    JsonNode job = awaitEnd(jobId);
    assertThat(job.path("state").asText()).as("%s", job).isEqualTo("SUCCEEDED");
    return job;
  }

  public JsonNode awaitState(String jobId, String region, String state) {
    return target(
        awaitJob(jobId, job -> target(job, region).path("state").asText().equals(state)), region);
  }

  public JsonNode awaitJob(String jobId, Predicate<JsonNode> wanted) {
    return Awaitility.await()
        .atMost(timeout)
        .pollInterval(POLL)
        .pollDelay(Duration.ZERO)
        .until(() -> job(jobId), wanted);
  }

  /** Makes an account of this role and returns its first access key. */
  public AccessKey createAccount(String accountId, String role) {
    return accessKey(run("account", "create", accountId, "--role", role, "--json").json());
  }

  /** Returns a client with a new key of this account, which may only pull in one region. */
  ClusterClient withPullKey(String account, String region) {
    return as(
        accessKey(
            run("account", "key-create", account, "--allow=pull", "--region=" + region, "--json")
                .json()));
  }

  /** Makes a customer key and returns its id. */
  public String createKey(String region) throws IOException, InterruptedException {
    JsonNode accepted = post("/v1/keys", object().put("region", region));
    awaitOperation(accepted);
    return accepted.path("keyId").asText();
  }

  /** The operation, once it has succeeded. */
  public JsonNode awaitOperation(JsonNode accepted) {
    JsonNode operation = awaitOperationEnd(accepted);
    assertThat(operation.path("state").asText()).as("%s", operation).isEqualTo("SUCCEEDED");
    return operation;
  }

  JsonNode awaitOperationEnd(JsonNode accepted) {
    String path = "/v1/operations/" + accepted.path("operationId").asText();
    return Awaitility.await()
        .atMost(timeout)
        .pollInterval(POLL)
        .until(() -> get(path), operation -> !operation.path("state").asText().equals("RUNNING"));
  }

  /** Returns a new passphrase for a VM's disk, with its wrapped form. It has the image's key. */
  DiskPassphrase diskKey(String imageId) throws IOException, InterruptedException {
    ImageJson image = rest.call(ImageApi.GET_IMAGE.of(new ImageId(imageId)));
    String key = image.keyId().map(Object::toString).orElse("service");
    return sites()
        .call(
            image.region().value(),
            HostApi.CREATE_DISK_KEY,
            new HostApi.NewDiskKey(new UUID(0, 1), image.owner(), image.name(), key));
  }

  void assertUnwraps(String region, DiskPassphrase diskKey)
      throws IOException, InterruptedException {
    assertThat(sites().call(region, HostApi.UNWRAP_DISK_KEY, diskKey.wrapped()).passphrase())
        .isEqualTo(diskKey.passphrase());
  }

  private SiteRequestRouter sites() {
    return new SiteRequestRouter(rest, Map.of(), UserMessages.to(note -> {}));
  }

  /** Waits until the running agents have applied all changes, as commands do after a change. */
  public SitesJson awaitSites() {
    return Unchecked.get(() -> rest.call(RegionApi.LIST_SITES));
  }
}
