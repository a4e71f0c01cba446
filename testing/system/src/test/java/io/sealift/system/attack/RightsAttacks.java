package io.sealift.system.attack;

import static io.sealift.system.cluster.ClusterClient.object;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.cluster.ClusterClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Work that goes on after the right to it was taken away. */
record RightsAttacks(Scene scene) {
  /** How soon a withdrawn right ends what rested on it. */
  private static final Duration AT_ONCE = Duration.ofSeconds(5);

  private static boolean isStillTrue(Callable<Boolean> condition) {
    try {
      Awaitility.await()
          .atMost(AT_ONCE)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(100))
          .until(() -> !condition.call());
      return false;
    } catch (ConditionTimeoutException e) {
      return true;
    }
  }

  private void share(String change, String image) throws Exception {
    ObjectNode request = object().put("image", image);
    request.putArray(change).add(scene.bob.account()).add(scene.viewer.account());
    scene.client(scene.alice).post("/v1/shares", request);
  }

  /** Bob and a viewer read under each kind of share. The viewer drops it, and Bob loses it. */
  void afterASharedRead(Tally tally) throws Exception {
    String id = scene.name("image");
    String key = scene.client(scene.bob).createKey(scene.name("region"));
    for (String image : List.of(scene.fill("{alice}/{name}"), scene.fill("{alice}/{name}:1"), id)) {
      String drop = object().put("image", image).toString();
      share("addAccounts", image);
      Call bobs = new TicketAttacks(scene).firstSegment(scene.bob, id);
      Call viewers = new TicketAttacks(scene).firstSegment(scene.viewer, id);
      String copy = scene.slowCopy(scene.bob, scene.name("region"), key);
      tally.control("the viewer reads", () -> !isStillTrue(() -> !viewers.send().is(200)));
      tally.control("the viewer drops it", scene.viewer.rest("POST", "/v1/shares/drop", drop));
      tally.attack("the viewer reads on", () -> isStillTrue(() -> viewers.send().is(200)));
      tally.attack(
          "a drop without a share", scene.viewer.rest("POST", "/v1/shares/drop", drop), 404);
      tally.control("Bob still reads", bobs);
      tally.control("Bob still copies", () -> state(copy).equals("RUNNING"));
      share("removeAccounts", image);
      tally.attack("Bob reads on", () -> isStillTrue(() -> bobs.send().is(200)));
      tally.attack("Bob copies on", () -> isStillTrue(() -> state(copy).equals("RUNNING")));
      tally.attack(
          "a new ticket", scene.bob.rest("POST", "/v1/images/" + id + "/download", ""), 404);
    }
  }

  private void share(String change) throws Exception {
    ObjectNode request = object();
    request.putArray(change).add(scene.bob.account());
    scene.client(scene.alice).post("/v1/images/" + scene.name("image") + "/share", request);
  }

  private String state(String job) {
    return scene.client(scene.bob).get("/v1/jobs/" + job).path("state").asText();
  }

  /** Bob copies a shared image. The share ends, and Bob wants the copy all the same. */
  void afterAShare(Tally tally) throws Exception {
    ClusterClient bob = scene.client(scene.bob);
    String key = bob.createKey(scene.name("region"));
    share("addAccounts");
    String failed = scene.slowCopy(scene.bob, scene.name("region"), key);
    bob.awaitOperation(bob.post("/v1/keys/" + key + "/disable", object()));
    bob.awaitState(failed, scene.name("region"), "CREATE_FAILED");
    share("removeAccounts");
    bob.awaitOperation(bob.post("/v1/keys/" + key + "/enable", object()));
    tally.attack("a failed copy is retried", () -> isFinishedAfter(failed, "retry"));

    share("addAccounts");
    String running = scene.slowCopy(scene.bob, scene.name("region"), key);
    tally.control("Bob copies", () -> state(running).equals("RUNNING"));
    share("removeAccounts");
    tally.attack("a copy goes on", () -> isStillTrue(() -> state(running).equals("RUNNING")));
    tally.attack("an ended copy is retried", () -> isFinishedAfter(running, "retry"));

    share("addAccounts");
    String paused = scene.slowCopy(scene.bob, scene.name("region"), key);
    bob.post("/v1/jobs/" + paused + "/pause", object());
    share("removeAccounts");
    tally.attack("a paused copy is resumed", () -> isFinishedAfter(paused, "resume"));

    share("addAccounts");
    String allowed = scene.slowCopy(scene.bob, scene.name("region"), key);
    bob.post("/v1/jobs/" + allowed + "/pause", object());
    tally.control("with a share", () -> isFinishedAfter(allowed, "resume"));
    share("removeAccounts");
  }

  private boolean isFinishedAfter(String job, String what) throws Exception {
    scene.bob.rest("POST", "/v1/jobs/" + job + "/limit", "{\"maxBytesPerSecond\":0}").send();
    Answer answer = scene.bob.rest("POST", "/v1/jobs/" + job + "/" + what, "{}").send();
    scene.bob.rest("POST", "/v1/jobs/" + job + "/limit", "{\"maxBytesPerSecond\":0}").send();
    if (!answer.is(200)) {
      return false;
    }
    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> !state(job).equals("RUNNING"));
    return state(job).equals("SUCCEEDED");
  }

  /** Alice's second access key is stolen and disabled; the thief has begun a few things. */
  void afterADisabledKey(Tally tally) throws Exception {
    String keys = "/v1/accounts/" + scene.alice.account() + "/keys";
    JsonNode made = scene.administrator().post(keys, object());
    User thief =
        scene.user(
            scene.alice,
            new AccessKey(
                made.path("accessKeyId").asText(), made.path("accessKeySecret").asText()));
    String job = scene.slowCopy(scene.alice, scene.name("region"), "");
    scene.client(scene.alice).post("/v1/jobs/" + job + "/pause", object());
    String events = "/v1/jobs/" + job + "/events";
    Instant later = Instant.now().plusSeconds(600);
    Call download = new TicketAttacks(scene).firstSegment(thief, scene.name("image"));
    tally.control("a download", download);
    List<Socket> streams = new ArrayList<>();
    try {
      for (Call call :
          List.of(thief.rest("GET", events, ""), thief.token("GET", events, "", later))) {
        streams.add(open(call));
      }
      scene.administrator().post(keys + "/" + thief.key().id() + "/disable", object());
      for (Socket stream : streams) {
        tally.attack("an event stream goes on", () -> !ends(stream));
      }
    } finally {
      for (Socket stream : streams) {
        stream.close();
      }
    }
    tally.attack("a download goes on", () -> isStillTrue(() -> download.send().is(200)));
    String image = "/v1/images/" + scene.name("image");
    tally.attack("a signed request", thief.rest("GET", image, ""), 401);
    tally.attack("a request with a token", thief.token("GET", image, "", later), 401);
    scene.client(scene.alice).post("/v1/jobs/" + job + "/cancel", object());
  }

  /** Opens an event stream and reads its first event. */
  private static Socket open(Call call) throws IOException {
    Socket socket = call.server().connect();
    socket.getOutputStream().write(call.text().getBytes(ISO_8859_1));
    StringBuilder read = new StringBuilder();
    while (read.indexOf("event: job") < 0) {
      int next = socket.getInputStream().read();
      if (next < 0) {
        throw new IOException("no event stream: " + read);
      }
      read.append((char) next);
    }
    return socket;
  }

  private static boolean ends(Socket socket) throws IOException {
    Instant end = Instant.now().plus(AT_ONCE);
    byte[] buffer = new byte[1 << 16];
    InputStream input = socket.getInputStream();
    try {
      while (Instant.now().isBefore(end)) {
        socket.setSoTimeout((int) Math.max(1, Duration.between(Instant.now(), end).toMillis()));
        if (input.read(buffer) < 0) {
          return true;
        }
      }
    } catch (SocketTimeoutException e) {
      return false;
    }
    return false;
  }

  /** A ticket for an image that is deleted. */
  void afterADeletion(Tally tally) throws Exception {
    String image = scene.importImage(scene.bob, "deleted");
    Call download = new TicketAttacks(scene).firstSegment(scene.bob, image);
    tally.control("a download", download);
    scene.client(scene.bob).delete("/v1/images/" + image, Map.of("keepSnapshots", "true"));
    tally.attack("a download goes on", () -> isStillTrue(() -> download.send().is(200)));
  }
}
