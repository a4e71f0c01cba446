package io.sealift.system.attack;

import static io.sealift.system.cluster.ClusterClient.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.client.ClientSettings;
import io.sealift.client.RestFailure;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.process.DiskImages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.awaitility.Awaitility;

/**
 * The attackers and their targets. Alice owns one of each thing. Bob and a viewer have no right to
 * any of it.
 */
final class Scene {
  /** A tag that only Alice may see. */
  static final String NOTE = "alices-note-7f3e";

  private static final int DISK_MEBIBYTES = 4;

  private final ClientSettings settings;
  private final ClusterClient administrator;
  private final Server api;
  private final String run = "attack-" + UUID.randomUUID().toString().substring(0, 8);
  private final Map<String, String> names = new TreeMap<>();
  private final Map<String, ClusterClient> clients = new HashMap<>();
  private final Path work;
  final User alice;
  final User bob;
  final User viewer;

  Scene(ClientSettings settings, Path work) throws Exception {
    this.settings = settings;
    this.work = work;
    this.administrator = new ClusterClient(settings);
    this.api = Server.of(settings);
    List<String> regions =
        administrator.get("/v1/regions").path("regions").findValuesAsText("region");
    names.put("digest", ClusterClient.ANY_DIGEST);
    names.put("region", regions.get(0));
    names.put("other", regions.getLast());
    this.alice = account("alice", "OPERATOR");
    this.bob = account("bob", "OPERATOR");
    this.viewer = account("viewer", "VIEWER");
    makeThings();
  }

  User account(String name, String role) throws Exception {
    String account = run + "-" + name;
    AccessKey key = administrator.createAccount(account, role);
    names.put(name, account);
    names.put(name + "Key", key.id());
    clients.put(account, new ClusterClient(settings(key)));
    return new User(api, account, key);
  }

  private ClientSettings settings(AccessKey key) {
    return new ClientSettings(settings.endpoint(), key, settings.authorities());
  }

  private void makeThings() throws Exception {
    ClusterClient owner = client(alice);
    String image = importImage(alice, "shared", "--tag", "note=" + NOTE);
    names.put("image", image);
    names.put("name", run + "-shared");
    JsonNode seen = owner.get("/v1/images/" + image);
    names.put("import", seen.path("jobId").asText());
    names.put("snapshot", seen.path("disks").path(0).path("snapshotId").asText());
    JsonNode key = owner.post("/v1/keys", object().put("region", name("region")));
    owner.awaitOperation(key);
    names.put("key", key.path("keyId").asText());
    names.put("operation", key.path("operationId").asText());
    JsonNode group = owner.post("/v1/resource-groups", object().put("name", run));
    names.put("group", group.path("resourceGroupId").asText());
    names.put(
        "disk",
        alice
            .rpc("ecs", "DescribeSnapshots", map("RegionId={region} SnapshotIds=[\"{snapshot}\"]"))
            .send()
            .json()
            .at("/Snapshots/Snapshot/0/SourceDiskId")
            .asText());
    names.put("stack", stack());
    names.put("job", slowCopy(alice, name("other"), ""));
    names.put("copy", owner.imageOf(name("job"), name("other")));
  }

  /** Creates a stack of Alice, waits until it is complete, and returns its id. */
  private String stack() throws IOException {
    Map<String, String> stack =
        map(
            "RegionId={region} StackName="
                + run
                + " TemplateId=copy-images Parameters.1.ParameterKey=ImageId"
                + " Parameters.1.ParameterValue={image}"
                + " Parameters.2.ParameterKey=DestinationImageName"
                + " Parameters.2.ParameterValue=stacked Parameters.3.ParameterKey=Destinations"
                + " Parameters.3.ParameterValue=[{\"DestinationRegionId\":\"{other}\"}]");
    String id = alice.rpc("ros", "CreateStack", stack).send().json().path("StackId").asText();
    Map<String, String> created = Map.of("RegionId", name("region"), "StackId", id);
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(
            () -> alice.rpc("ros", "GetStack", created).send().body().contains("CREATE_COMPLETE"));
    return id;
  }

  /** Imports a small disk and returns the image. */
  String importImage(User user, String name, String... more) throws Exception {
    Path disk = DiskImages.write(work.resolve("disk.raw"), DISK_MEBIBYTES, 11);
    return client(user).importImage(name("region"), run + "-" + name, disk, more);
  }

  /** Ends everything that runs for a user. */
  void cancelJobs(User user) throws Exception {
    ClusterClient client = client(user);
    for (JsonNode job : client.get("/v1/jobs").path("jobs")) {
      if (job.path("state").asText().equals("RUNNING")) {
        tidy(() -> client.post("/v1/jobs/" + job.path("jobId").asText() + "/cancel", object()));
      }
    }
  }

  /** Starts a copy of Alice's image that runs for a minute under a key, and returns the job. */
  String slowCopy(User user, String region, String keyId) throws Exception {
    var request =
        ClusterClient.copy(name("image"), name("region")).put("maxBytesPerSecond", 65_536);
    return client(user)
        .submit(ClusterClient.renamed(ClusterClient.withEncrypted(request, region, keyId)));
  }

  /**
   * Creates another access key. The request is JSON with single quotes, and may name Alice's
   * things.
   */
  User limited(User of, String request) throws Exception {
    JsonNode made =
        administrator.post(
            "/v1/accounts/%s/keys".formatted(of.account()),
            (ObjectNode) StrictJson.mapper().readTree(fill(request).replace('\'', '"')));
    return user(
        of,
        new AccessKey(made.path("accessKeyId").asText(), made.path("accessKeySecret").asText()));
  }

  /** Returns a key of this account that has just expired. */
  User expired(User of) throws Exception {
    User user = limited(of, "{'expiresInSeconds':1}");
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> user.rest("GET", "/v1/regions", "").send().body().contains("expired on"));
    return user;
  }

  User user(User of, AccessKey key) {
    return new User(api, of.account(), key);
  }

  ClusterClient client(User user) {
    return clients.computeIfAbsent(user.account(), name -> new ClusterClient(settings(user.key())));
  }

  ClusterClient administrator() {
    return administrator;
  }

  User administratorUser() {
    return new User(api, "", settings.accessKey());
  }

  Server api() {
    return api;
  }

  /** The id of one of Alice's things, or the name of an account or a region. */
  String name(String what) {
    return fill("{" + what + "}");
  }

  /** Replaces {@code {image}} and the like by the ids of Alice's things. */
  String fill(String text) {
    String filled = text.replace("{token}", "t-" + UUID.randomUUID());
    for (Map.Entry<String, String> entry : names.entrySet()) {
      filled = filled.replace("{" + entry.getKey() + "}", entry.getValue());
    }
    return filled;
  }

  /** Parameters, written as {@code Name=value Name=value}. */
  Map<String, String> map(String parameters) {
    Map<String, String> map = new TreeMap<>();
    for (String pair : fill(parameters).split(" ", -1)) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        map.put(pair.substring(0, equals), pair.substring(equals + 1));
      }
    }
    return map;
  }

  /** Whether a text names one of Alice's things. */
  boolean isTold(String text) {
    return text.contains(NOTE)
        || List.of("image", "snapshot", "import", "job", "key", "group", "copy", "stack").stream()
            .anyMatch(what -> text.contains(name(what)));
  }

  /** Removes everything that the accounts made, and their access keys. */
  void remove() throws Exception {
    for (User user : List.of(alice, bob)) {
      ClusterClient client = client(user);
      cancelJobs(user);
      for (JsonNode image : client.get("/v1/images").path("images")) {
        tidy(() -> client.delete("/v1/images/" + image.path("imageId").asText(), Map.of()));
      }
      for (JsonNode key : client.get("/v1/keys").path("keys")) {
        if (key.has("owner")) {
          String path = "/v1/keys/%s/schedule-deletion".formatted(key.path("keyId").asText());
          tidy(() -> client.post(path, object().put("days", 7)));
        }
      }
    }
    tidy(() -> client(alice).delete("/v1/resource-groups/" + name("group"), Map.of()));
    for (JsonNode account : administrator.get("/v1/accounts").path("accounts")) {
      String id = account.path("accountId").asText();
      for (JsonNode key : id.startsWith(run) ? account.path("accessKeys") : object()) {
        String path = "/v1/accounts/%s/keys/%s".formatted(id, key.path("accessKeyId").asText());
        administrator.delete(path, Map.of());
      }
    }
  }

  @FunctionalInterface
  private interface Step {
    void run() throws Exception;
  }

  /** Things that end on their own may be gone, or still in use. */
  private static void tidy(Step step) throws Exception {
    try {
      step.run();
    } catch (RestFailure e) {
      if (!e.isClientError()) {
        throw e;
      }
    }
  }
}
