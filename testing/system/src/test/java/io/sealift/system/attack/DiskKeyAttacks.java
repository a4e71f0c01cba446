package io.sealift.system.attack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.protocol.view.HostApi;
import io.sealift.system.cluster.ClusterClient;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Tries to unwrap the passphrase of another's disk, and other things in place of a passphrase. */
record DiskKeyAttacks(Scene scene) {
  private static Call unwrap(SiteAgent agent, User user, JsonNode wrapped) {
    return agent.post(user, HostApi.UNWRAP_DISK_KEY, wrapped);
  }

  private Call create(SiteAgent agent, User user, String key) {
    return agent.post(
        user,
        HostApi.CREATE_DISK_KEY,
        ClusterClient.object()
            .put("diskId", new UUID(0, 1).toString())
            .put("owner", scene.alice.account())
            .put("name", scene.name("name"))
            .put("key", key));
  }

  void onPassphrases(Tally tally) throws Exception {
    User host =
        scene.limited(scene.alice, "{'allow':'PULL','regions':['{region}'],'images':['{name}']}");
    User otherName = scene.limited(scene.alice, "{'allow':'PULL','images':['another']}");
    User otherRegion = scene.limited(scene.alice, "{'allow':'PULL','regions':['{other}']}");
    SiteAgent agent = SiteAgent.of(scene, scene.name("region"));
    SiteAgent otherAgent = SiteAgent.of(scene, scene.name("other"));
    tally.attack("another account's key", create(agent, scene.bob, scene.name("key")), 404);
    tally.attack("the region's default key", create(agent, host, "default"), 400);
    for (String key : List.of("service", scene.name("key"))) {
      ObjectNode wrapped = create(agent, host, key).send().json().withObjectProperty("wrapped");
      tally.control("its own passphrase", unwrap(agent, host, wrapped));
      tally.attack("a new one for another name", create(agent, otherName, key), 403);
      tally.attack("a new one in another region", create(agent, otherRegion, key), 401);
      for (User user : List.of(otherName, otherRegion, scene.bob)) {
        tally.attack("a stolen key file", unwrap(agent, user, wrapped), 400, 401, 403, 404);
      }
      tally.attack(
          "another name", unwrap(agent, otherName, wrapped.deepCopy().put("name", "another")), 400);
      tally.attack("another region", unwrap(otherAgent, otherRegion, wrapped), 400);
      for (Map.Entry<String, String> field :
          scene.map("owner={bob} name=a/b diskId=" + new UUID(0, 2)).entrySet()) {
        tally.attack(
            "another " + field.getKey(),
            unwrap(agent, scene.alice, wrapped.deepCopy().put(field.getKey(), field.getValue())),
            400);
      }
    }
  }
}
