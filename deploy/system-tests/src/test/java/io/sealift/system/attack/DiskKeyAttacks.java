package io.sealift.system.attack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.system.cluster.ClusterClient;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Tries to unwrap the passphrase of another's disk, and other things in place of a passphrase. */
record DiskKeyAttacks(Scene scene) {
  private static Call unwrap(User user, JsonNode wrapped) {
    return user.rest("POST", "/v1/disk-keys/unwrap", wrapped.toString());
  }

  private Call create(User user, String key) {
    return user.rest(
        "POST",
        scene.fill("/v1/images/{image}/disk-keys"),
        ClusterClient.object().put("diskId", new UUID(0, 1).toString()).put("key", key).toString());
  }

  void onPassphrases(Tally tally) throws Exception {
    User host =
        scene.limited(scene.alice, "{'allow':'PULL','regions':['{region}'],'images':['{name}']}");
    User otherName = scene.limited(scene.alice, "{'allow':'PULL','images':['another']}");
    User otherRegion = scene.limited(scene.alice, "{'allow':'PULL','regions':['{other}']}");
    for (String key : List.of("service", scene.name("key"))) {
      ObjectNode wrapped = create(host, key).send().json().withObjectProperty("wrapped");
      tally.control("its own passphrase", unwrap(host, wrapped));
      for (User user : List.of(otherName, otherRegion, scene.bob)) {
        tally.attack("a new passphrase", create(user, key), 404);
        tally.attack("a stolen key file", unwrap(user, wrapped), 400, 403, 404);
      }
      tally.attack(
          "another name", unwrap(otherName, wrapped.deepCopy().put("family", "another")), 400);
      tally.attack(
          "another region",
          unwrap(otherRegion, wrapped.deepCopy().put("region", scene.name("other"))),
          400);
      for (Map.Entry<String, String> field :
          scene
              .map("owner={bob} family=a/b ciphertextBlob={blob} diskId=" + new UUID(0, 2))
              .entrySet()) {
        tally.attack(
            "another " + field.getKey(),
            unwrap(scene.alice, wrapped.deepCopy().put(field.getKey(), field.getValue())),
            400);
      }
      tally.attack(
          "KMS Decrypt",
          scene.alice.rpc(
              "kms", "Decrypt", Map.of("CiphertextBlob", wrapped.path("ciphertextBlob").asText())),
          400,
          404);
    }
  }
}
