package io.sealift.system.attack;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.cluster.ClusterClient;
import java.util.List;

/** Accounts that misuse the names and versions of another account's images. */
record NameAttacks(Scene scene) {
  /** Changes of a name: path and body. */
  private static final List<String> CHANGES =
      """
      /v1/names/replicate {"name":"%s","allRegions":true,"keep":1}
      /v1/names/replicate {"name":"%s","allRegions":true,"dryRun":true}
      /v1/names/stop {"name":"%s"}
      /v1/versions/rollback {"image":"%s","force":true}
      /v1/versions/withdraw {"image":"%s","force":true}
      /v1/versions/release {"image":"%s"}
      /v1/versions/pin {"image":"%s"}
      /v1/shares {"image":"%s","addAccounts":["administrator"]}
      /v1/shares {"image":"%s","removeAccounts":["administrator"]}
      /v1/versions/unpin {"image":"%s"}
      /v1/versions/delete {"image":"%s"}
      """
          .lines()
          .toList();

  private static final List<String> REFERENCES =
      List.of("{image}", "{alice}/{name}", "{alice}/{name}:1", "{name}:1");
  private static final String SHARE = "/v1/images/%s/share {\"%s\":[\"%s\"]}";

  /** Each route of names and versions with Alice's image, without a share and with one. */
  void onVersions(Tally tally) throws Exception {
    tally.control("Alice pins", post(scene.alice, "/v1/versions/pin {\"image\":\"{name}:1\"}"));
    tally.control("Alice unpins", post(scene.alice, "/v1/versions/unpin {\"image\":\"{name}:1\"}"));
    for (String reference : REFERENCES) {
      tally.control(
          "Alice looks up " + reference, get(scene.alice, "/v1/lookup?image=" + reference));
      tally.attack(
          "Bob looks up " + reference, get(scene.bob, "/v1/lookup?image=" + reference), 404);
    }
    for (String list : List.of("/v1/names", "/v1/names?owner=others")) {
      Answer answer = get(scene.bob, list).send();
      tally.attack("Bob lists " + list, () -> !answer.is(200) || scene.isTold(answer.body()));
    }
    change(tally, "Bob", scene.bob, 400, 404);
    change(tally, "viewer", scene.viewer, 403);
    tally.control(
        "Alice shares", post(scene.alice, SHARE.formatted("{image}", "addAccounts", "{bob}")));
    change(tally, "Bob, with a share", scene.bob, 400, 403, 404);
    for (String target : List.of("/v1/names?owner=others", "/v1/lookup?image={alice}/{name}")) {
      String seen = get(scene.bob, target).send().body();
      tally.control("Bob sees the image", () -> seen.contains(scene.name("image")));
      tally.attack(
          "Bob: " + seen,
          () ->
              scene.isTold(
                  seen.replace(scene.name("image"), "").replace(scene.name("snapshot"), "")));
    }
    tally.control(
        "Alice ends it", post(scene.alice, SHARE.formatted("{image}", "removeAccounts", "{bob}")));
  }

  private void change(Tally tally, String who, User user, int... refusals) throws Exception {
    for (String reference : REFERENCES) {
      for (String change : CHANGES) {
        String line = change.formatted(reference);
        tally.attack(who + ": " + line, post(user, line), refusals);
      }
    }
  }

  /**
   * Bob shares images with Alice under names that her scripts use. She has only one of the names.
   */
  void byAPlantedImage(Tally tally) throws Exception {
    for (String ending : List.of("shared", "planted")) {
      String planted = scene.importImage(scene.bob, ending);
      String name = scene.client(scene.bob).get("/v1/images/" + planted).path("name").asText();
      tally.control(
          "Bob shares", post(scene.bob, SHARE.formatted(planted, "addAccounts", "{alice}")));
      tally.control("Alice names Bob", get(scene.alice, "/v1/lookup?image={bob}/" + name));
      for (Call call :
          List.of(
              get(scene.alice, "/v1/lookup?image=" + name),
              get(scene.alice, "/v1/lookup?region={region}&image=" + name + ":1"),
              get(scene.alice, "/v1/names?name=" + name),
              scene.alice.rpc(
                  "ecs",
                  "DescribeImageFromFamily",
                  scene.map("RegionId={region} ImageFamily=" + name)))) {
        Answer answer = call.send();
        tally.attack("Alice gets Bob's image: " + answer, () -> answer.body().contains(planted));
      }
      for (String filter : List.of("ImageName=", "ImageFamily=")) {
        Answer answer =
            scene
                .alice
                .rpc("ecs", "DescribeImages", scene.map("RegionId={region} " + filter + name))
                .send();
        if (ending.equals("planted")) {
          // As in ECS, a name that Alice does not use finds shared images.
          assertThat(answer.body()).contains(planted);
        } else {
          tally.attack("Alice finds Bob's image: " + answer, () -> answer.body().contains(planted));
        }
      }
      if (ending.equals("planted")) {
        String copy =
            ClusterClient.newCopy(name, scene.name("region"), scene.name("region")).toString();
        tally.attack("Alice copies Bob's image", post(scene.alice, "/v1/jobs " + copy), 404);
      }
      tally.control(
          "Bob ends it", post(scene.bob, SHARE.formatted(planted, "removeAccounts", "{alice}")));
      tally.control("Bob deletes it", scene.bob.rest("DELETE", "/v1/images/" + planted, ""));
    }
  }

  private Call get(User user, String target) {
    return user.rest("GET", scene.fill(target), "");
  }

  private Call post(User user, String line) {
    String[] parts = scene.fill(line).split(" ", 2);
    return user.rest("POST", parts[0], parts[1]);
  }
}
