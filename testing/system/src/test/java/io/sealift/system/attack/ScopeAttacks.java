package io.sealift.system.attack;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.alibaba.rpc.ActionSpec;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.documentation.RegisteredActions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Tries every route and every action with access keys that have a scope or have expired. The lists
 * come from the coordinator, so a new action is attacked without a change here.
 */
record ScopeAttacks(Scene scene) {
  /** These need no access key in their head. */
  private static final Pattern OPEN =
      Pattern.compile(
          "GET (/health/.*|/v1/openapi.json|/v1/authority)|POST /v1/(sessions|join|join/status)");

  /** The promise of docs/guides/access.md, written a second time. */
  private static final Pattern PULL =
      Pattern.compile(
          String.join(
              "|",
              "GET /v1/(regions|problems|names|lookup|images|sites|images/\\{imageId})",
              "POST /v1/(tokens|sign-in-links|images/\\{imageId}/(download|read|mismatch))",
              "POST /v1/images/\\{imageId}/holds",
              "DELETE /v1/images/\\{imageId}/holds/.*",
              "POST /v1/names/hosts(/remove)?",
              "\\w+ /v1/sessions/.*",
              "ecs:Describe(Regions|Images|ImageFromFamily)"));

  private static final Pattern PUSH =
      Pattern.compile(
          String.join(
              "|",
              PULL.pattern(),
              "POST /v1/imports.*",
              "POST /v1/versions/sign",
              "GET /v1/(keys|jobs/).*",
              "POST /v1/jobs/\\{jobId}/cancel"));

  private static final Pattern SEED =
      Pattern.compile(
          String.join(
              "|",
              "GET /v1/(regions|problems|sites|sessions/current|(images|jobs)/\\{\\w+})",
              "POST /v1/imports.*",
              "POST /v1/jobs/\\{jobId}/cancel"));

  private static final Pattern COPY =
      Pattern.compile(
          String.join(
              "|",
              "GET /v1/(regions|problems|names|lookup|images|sites|sessions/current)",
              "GET /v1/(images/\\{imageId}|keys.*|jobs/.*)",
              "POST /v1/(tokens|jobs|jobs/\\{jobId}/cancel)",
              "ecs:(Describe(Regions|Images|ImageFromFamily)|(Cancel)?CopyImage)"));

  private static final Map<String, String> IN_PATHS =
      Map.of(
          "{imageId}",
          "{image}",
          "{jobId}",
          "{import}",
          "{snapshotId}",
          "{snapshot}",
          "{keyId}",
          "{key}",
          "{operationId}",
          "{operation}",
          "{accountId}",
          "{alice}",
          "{accessKeyId}",
          "{aliceKey}",
          "{resourceGroupId}",
          "{group}");

  /** One action by one kind of authentication. */
  private record Use(String action, String way, Call call) {}

  void byEveryAction(Tally tally) throws Exception {
    tally.attack("metrics on the API's port", Call.plain(scene.api(), "GET", "/metrics", ""), 404);
    for (User owner : List.of(scene.alice, scene.account("root", "ADMINISTRATOR"))) {
      everyAction(tally, scene.limited(owner, "{'allow':'PULL'}"), PULL);
      everyAction(tally, scene.limited(owner, "{'allow':'PUSH'}"), PUSH);
      withoutConsole(
          tally,
          scene.limited(owner, "{'allow':'SEED','regions':['{region}'],'images':['{name}']}"),
          SEED);
      withoutConsole(tally, scene.limited(owner, "{'allow':'COPY'}"), COPY);
    }
  }

  private void withoutConsole(Tally tally, User user, Pattern allowed) throws Exception {
    tally.attack("signing in with a seed or copy key", signIn(user), 403);
    everyAction(
        tally,
        uses(user, Map.of()).stream().filter(use -> !use.way().equals("session")).toList(),
        allowed);
  }

  private List<Answer> everyAction(Tally tally, User user, Pattern allowed) throws Exception {
    return everyAction(tally, uses(user, session(user)), allowed);
  }

  /** Only the scope's own refusal counts, because most of these requests are also incomplete. */
  private List<Answer> everyAction(Tally tally, List<Use> uses, Pattern allowed) throws Exception {
    List<Answer> answers = new ArrayList<>();
    for (Use use : uses) {
      Answer answer = use.call().send();
      String name = "%s by %s: %s".formatted(use.action(), use.way(), answer);
      if (use.action().equals("POST /v1/sign-in-links") && !use.way().equals("signature")) {
        tally.attack(name, () -> !answer.is(403));
      } else if (allowed.matcher(use.action()).matches()) {
        tally.control(name, () -> !answer.is(401) && !answer.body().contains("key may only"));
        answers.add(answer);
      } else {
        tally.attack(name, () -> !answer.is(403) || !answer.body().contains("key may only"));
      }
    }
    return answers;
  }

  void outsideTheScope(Tally tally) throws Exception {
    for (String limit :
        List.of("'regions':['{other}']", "'images':['another']", "'images':['{bob}/{name}']")) {
      User user = scene.limited(scene.alice, "{'allow':'PUSH',%s}".formatted(limit));
      List<Answer> answers = everyAction(tally, user, PUSH);
      for (Call call : reads(user)) {
        answers.add(call.send());
      }
      for (Answer answer : answers) {
        // A copy inside the scope names its source.
        String body = answer.body().replaceAll("\"sourceImageId\":\"[^\"]*", "");
        tally.attack(
            limit + ": " + answer,
            () ->
                answer.is(200, 202)
                    && Stream.of("image", "snapshot", "import")
                        .map(scene::name)
                        .anyMatch(body::contains));
      }
      tally.attack("an import with " + limit, importing(user, "{name}", ""), 403);
    }
    for (Call call :
        reads(
            scene.limited(
                scene.alice, "{'allow':'PULL','regions':['{region}'],'images':['{name}']}"))) {
      tally.control(call.target(), () -> call.send().is(200));
    }
    scene.importImage(scene.alice, "local");
    User remote = scene.limited(scene.alice, "{'allow':'PULL','regions':['{other}']}");
    Answer lookup =
        remote
            .rest("GET", "/v1/lookup?image=" + scene.name("name").replace("shared", "local"), "")
            .send();
    tally.attack(
        "a name of another region: " + lookup, () -> !lookup.body().contains("there is no image"));
    User another = scene.limited(scene.alice, "{'allow':'PUSH','images':['another']}");
    tally.attack(
        "an older version outside the scope",
        importing(another, "another", ",'baseId':'{image}'"),
        403);
    tally.attack("a name that is none", importing(another, "{alice}/another", ""), 400);
    tally.attack("a signature for a name outside the scope", signing(another, "{name}:1"), 404);
    tally.attack("a signature for an id outside the scope", signing(another, "{image}"), 404);
    Answer inside =
        signing(scene.limited(scene.alice, "{'allow':'PUSH','images':['{name}']}"), "{name}:1")
            .send();
    tally.control(
        "inside the scope, the signature is read: " + inside,
        () -> inside.is(400) && inside.json().path("field").asText().equals("signature"));
    String job = importing(another, "another", "").send().json().path("jobId").asText();
    tally.control(
        "the end of its own import",
        another.rest("POST", "/v1/jobs/%s/cancel".formatted(job), "{}"));
    tally.attack(
        "the end of a copy",
        scene
            .limited(scene.alice, "{'allow':'PUSH'}")
            .rest("POST", scene.fill("/v1/jobs/{job}/cancel"), "{}"),
        404);
  }

  private List<Call> reads(User user) {
    return List.of(
        user.rest("GET", scene.fill("/v1/lookup?image={name}"), ""),
        user.rest("GET", scene.fill("/v1/lookup?image={image}"), ""),
        user.rest("GET", scene.fill("/v1/lookup?image={name}&region={region}"), ""),
        user.rest("POST", scene.fill("/v1/images/{image}/download"), ""),
        user.rest("POST", scene.fill("/v1/images/{image}/read"), ""),
        user.rpc("ecs", "DescribeImages", scene.map("RegionId={region}")),
        user.rpc("ecs", "DescribeImages", scene.map("RegionId={region} ImageId={image}")),
        user.rpc(
            "ecs", "DescribeImageFromFamily", scene.map("RegionId={region} ImageFamily={name}")));
  }

  private Call importing(User user, String name, String more) {
    String body =
        "{'requestToken':'{token}','region':'{region}','name':'%s','disks':[{'sizeBytes':512,'digest':'{digest}'}]%s}"
            .formatted(name, more);
    return user.rest("POST", "/v1/imports", scene.fill(body).replace('\'', '"'));
  }

  private Call signing(User user, String image) {
    String body = "{\"image\":\"%s\",\"signature\":\"none\"}".formatted(image);
    return user.rest("POST", "/v1/versions/sign", scene.fill(body));
  }

  void afterTheExpiry(Tally tally) throws Exception {
    User user = scene.limited(scene.alice, "{'expiresInSeconds':10}");
    Map<String, String> session = session(user);
    JsonNode offer = user.rest("POST", scene.fill("/v1/images/{image}/download"), "").send().json();
    Call read =
        Call.plain(
                Server.pinned(
                    offer.path("endpoint").asText(), offer.path("certificateSha256").asText()),
                "GET",
                scene.fill("/v1/downloads/{snapshot}/hashes"),
                "")
            .with("authorization", "Sealift-Ticket " + offer.at("/disks/0/ticket").asText());
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> read.send().body().contains("ticket has expired"));

    tally.attack("signing in", signIn(user), 401);
    for (Use use : uses(user, session)) {
      Answer answer = use.call().send();
      tally.attack(
          "%s by %s: %s".formatted(use.action(), use.way(), answer),
          () -> !answer.is(401, 403) || !answer.body().contains("expired on"));
    }
    User visitor =
        scene.limited(scene.account("visitor", "ADMINISTRATOR"), "{'expiresInSeconds':3600}");
    String keys = scene.fill("/v1/accounts/{visitor}/keys");
    tally.control(
        "a key that expires earlier", visitor.rest("POST", keys, "{\"expiresInSeconds\":60}"));
    tally.attack(
        "a key that expires later", visitor.rest("POST", keys, "{\"expiresInSeconds\":7200}"), 403);
    tally.attack("a key that never expires", visitor.rest("POST", keys, "{}"), 403);
    tally.attack(
        "a new account",
        visitor.rest("POST", "/v1/accounts", scene.fill("{\"accountId\":\"{visitor}-2\"}")),
        403);
  }

  private List<Use> uses(User user, Map<String, String> session) throws IOException {
    List<Use> uses = new ArrayList<>();
    JsonNode paths =
        Call.plain(scene.api(), "GET", "/v1/openapi.json", "").send().json().path("paths");
    paths.forEachEntry((template, methods) ->
        methods.forEachEntry((verb, operation) -> {
          String method = verb.toUpperCase(Locale.ROOT);
          String action = method + " " + template;
          if (operation.has("operationId") && !OPEN.matcher(action).matches()) {
            String path = filled(template);
            uses.add(new Use(action, "signature", user.rest(method, path, "")));
            uses.add(
                new Use(
                    action, "token", user.token(method, path, "", Instant.now().plusSeconds(600))));
            uses.add(
                new Use(
                    action, "session", Call.plain(scene.api(), method, path, "").with(session)));
          }
        }));
    assertThat(uses).hasSizeGreaterThan(150);
    for (ActionSpec each : RegisteredActions.all().all()) {
      String product = each.product().name().toLowerCase(Locale.ROOT);
      String name = each.name();
      uses.add(new Use(product + ":" + name, "signature", user.rpc(product, name, Map.of())));
      uses.add(
          new Use(product + ":" + name, "old signature", user.oldRpc(product, name, Map.of())));
    }
    uses.sort(Comparator.comparing(use -> use.action().equals("DELETE /v1/sessions/current")));
    return uses;
  }

  private String filled(String template) {
    return Stream.of(template.split("/", -1))
        .map(step -> scene.fill(IN_PATHS.getOrDefault(step, step)))
        .map(step -> step.startsWith("{") ? "0" : step)
        .collect(Collectors.joining("/"));
  }

  private Call signIn(User user) {
    return Call.plain(
            scene.api(),
            "POST",
            "/v1/sessions",
            "{\"accessKeyId\":\"%s\",\"accessKeySecret\":\"%s\"}"
                .formatted(user.key().id(), user.key().secret()))
        .with("x-sealift-console", "1")
        .with("sec-fetch-site", "same-origin");
  }

  /** Signs in as {@code sealift console} does, and returns the headers of the session. */
  private Map<String, String> session(User user) throws IOException {
    JsonNode link = user.rest("POST", "/v1/sign-in-links", "").send().json().path("linkToken");
    Call open =
        Call.plain(scene.api(), "POST", "/v1/sessions", "{\"linkToken\":%s}".formatted(link))
            .with("sec-fetch-site", "same-origin")
            .with("x-sealift-console", "1");
    Answer answer = open.send();
    assertThat(open.send().status()).as("a used link").isIn(401, 429);
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    return Map.of(
        "sec-fetch-site",
        "same-origin",
        "cookie",
        answer.header("set-cookie").split(";", 2)[0],
        "x-sealift-console",
        answer.json().path("pageSecret").asText());
  }
}
