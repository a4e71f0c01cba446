package io.sealift.system.attack;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.cluster.ClusterClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/** An account that fills a region, and keys that want an administrator's view of it. */
record QuotaAttacks(Scene scene) {
  private static final long TEBIBYTE_BLOCKS = (1L << 40) / TicketAttacks.BLOCK_BYTES;
  private static final String FIRST_BLOCK = "80" + "00".repeat(15);
  private static final long QUOTA_BYTES = 2 << 20;
  private static final int FITTING = 3;

  private Call call(User user, String line) {
    String[] parts = scene.fill(line).split(" ", 3);
    return user.rest(parts[0], parts[1], parts.length < 3 ? "" : parts[2]);
  }

  private static boolean stores(TicketAttacks.Offer offer, int segment) throws IOException {
    return TicketAttacks.verdict(
            TicketAttacks.put(
                offer, Integer.toString(segment), FIRST_BLOCK, TicketAttacks.BLOCK_BYTES))
        .is(200);
  }

  /** The client keeps its ticket, and ignores the state of its job. */
  void byAHugeImport(Tally tally) throws Exception {
    User greedy = scene.account("greedy", "OPERATOR");
    String quota = "/v1/accounts/{greedy}/quotas/{region}";
    String set = "POST %s {\"quotaBytes\":%d}".formatted(quota, QUOTA_BYTES);
    tally.control("the quota", call(scene.administratorUser(), set));
    tally.attack("sets its own quota", call(greedy, set), 403);
    tally.attack("removes its quota", call(greedy, "DELETE " + quota), 403);

    TicketAttacks.Offer offer = new TicketAttacks(scene).upload(greedy, TEBIBYTE_BLOCKS);
    AtomicInteger segment = new AtomicInteger();
    while (segment.get() < FITTING) {
      tally.control("a segment that fits", () -> stores(offer, segment.getAndIncrement()));
    }
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> !stores(offer, segment.getAndIncrement()));
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() ->
            call(greedy, "GET /v1/jobs/" + offer.job()).send().body().contains("QUOTA_EXCEEDED"));
    tally.attack("a further segment", () -> stores(offer, segment.get()));
    tally.attack("a new ticket", call(greedy, "POST /v1/imports/" + offer.job() + "/upload"), 409);
    JsonNode usage = call(greedy, "GET /v1/usage").send().json().path("usage");
    tally.attack("keeps " + usage, () -> usage.at("/0/storedBytes").asLong() > QUOTA_BYTES);
    tally.attack("sees the usage of others", () -> usage.size() != 1);
    tally.control("no quota", call(scene.administratorUser(), "DELETE " + quota));
  }

  void asAnAdministrator(Tally tally) throws Exception {
    User chief = scene.account("chief", "ADMINISTRATOR");
    String job = new TicketAttacks(scene).upload(scene.bob, 1).job();
    List<String> lines =
        List.of(
            "GET /v1/usage?account={bob}",
            "GET /v1/jobs?allAccounts=true",
            "GET /v1/jobs?account={bob}",
            "GET /v1/jobs?account={bob}&state=ARCHIVED",
            "GET /v1/jobs/" + job,
            "GET /v1/jobs/" + job + "/timeline",
            "POST /v1/jobs/" + job + "/cancel",
            "GET /v1/jobs/" + job + "/events");
    for (User user : List.of(scene.alice, scene.limited(chief, "{'allow':'PUSH'}"))) {
      for (String line : lines) {
        tally.attack(user.account() + ": " + line, call(user, line), 403, 404);
      }
    }
    tally.attack(
        "an administrator uploads to it", call(chief, "POST /v1/imports/" + job + "/upload"), 404);
    for (String line : lines) {
      Answer answer = call(chief, line).send();
      tally.control(
          line + ": " + answer,
          () ->
              answer.is(200)
                  && (line.contains("usage")
                      || line.contains("ARCHIVED")
                      || answer.body().contains(job)));
    }
    tally.attack(
        "the job goes on",
        () -> !call(scene.bob, "GET /v1/jobs/" + job).send().body().contains("CANCELLED"));
  }

  void withoutARecord(Tally tally) throws Exception {
    User curious = scene.account("curious", "ADMINISTRATOR");
    List<String> paths =
        List.of(
            "/v1/usage",
            "/v1/jobs?account={bob}",
            "/v1/jobs/{import}",
            "/v1/jobs/{import}/timeline",
            "/v1/jobs/{import}/events");
    for (String path : paths) {
      tally.control(path, call(curious, "GET " + path));
    }
    String log = call(curious, "GET /v1/audit?search={curious}").send().body();
    for (String path : paths) {
      String action =
          "\"GET %s\"".formatted(path.replace("{import}", ":jobId").replaceAll("\\?.*", ""));
      tally.attack(action + " has no record", () -> !log.contains(action));
    }
  }
}
