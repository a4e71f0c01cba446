package io.sealift.system.attack;

import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.cluster.TransferFrames;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Calls of a site's agent with hosts' proofs that are forged, replayed or for something else. */
record ProofAttacks(Scene scene) {
  private static final List<String> READS =
      List.of("/v1/downloads/{snapshot}/0", "/v1/reads/{snapshot}");

  private Call read(SiteAgent agent, String proof, String path) {
    return agent.post(proof, scene.fill(path), TransferFrames.START);
  }

  private static Call list(SiteAgent agent, String proof) {
    return agent.post(proof, HostApi.FIND_IMAGES.path(), "{}");
  }

  void byForgedProofs(Tally tally) throws Exception {
    SiteAgent agent = SiteAgent.of(scene, scene.name("region"));
    SiteAgent other = SiteAgent.of(scene, scene.name("other"));
    AccessKey key = scene.alice.key();
    HostAccessKeyProof alices = agent.proof(scene.alice);
    tally.control("Alice's list", list(agent, alices.text()));
    tally.control("her list elsewhere", list(other, other.proof(scene.alice).text()));
    for (String path : READS) {
      tally.control("Alice's read", read(agent, alices.text(), path));
    }
    Map<String, HostAccessKeyProof> proofs = new TreeMap<>();
    proofs.put("no signature", new HostAccessKeyProof(key.id(), agent.challenge(), "AAAA"));
    proofs.put(
        "Bob's signature",
        new HostAccessKeyProof(key.id(), agent.challenge(), agent.proof(scene.bob).signature()));
    proofs.put(
        "the public key as the secret",
        HostAccessKeyProof.of(
            new AccessKey(key.id(), HostAccessKeyProof.publicKeyOf(key.secret())),
            agent.region(),
            agent.challenge()));
    proofs.put(
        "an old signature for a new challenge",
        new HostAccessKeyProof(
            key.id(), SiteAgent.of(scene, scene.name("region")).challenge(), alices.signature()));
    proofs.put("a proof that another region got", other.proof(scene.alice));
    proofs.put(
        "a challenge that another region passed on",
        HostAccessKeyProof.of(key, other.region(), agent.challenge()));
    proofs.put(
        "another agent's challenge", HostAccessKeyProof.of(key, agent.region(), other.challenge()));
    proofs.put("a challenge of the host", HostAccessKeyProof.of(key, agent.region(), "1.00"));
    proofs.put(
        "a later challenge", HostAccessKeyProof.of(key, agent.region(), "9" + agent.challenge()));
    for (Map.Entry<String, HostAccessKeyProof> proof : proofs.entrySet()) {
      String text = proof.getValue().text();
      tally.attack(proof.getKey(), list(agent, text), 401);
      for (String path : READS) {
        tally.attack(proof.getKey() + " for " + path, read(agent, text, path), 401);
      }
    }
    for (String path : List.of("/v1/uploads/{snapshot}/0", "/v1/grants", "/v1/key-trials")) {
      tally.attack("a proof for " + path, read(agent, alices.text(), path), 400, 401, 403);
    }
    tally.attack(
        "a proof at the coordinator",
        Call.plain(scene.api(), "GET", "/v1/images", "")
            .with("authorization", "Sealift-Ticket " + alices.text()),
        401);
  }

  /** The proofs are real, and the attackers know the snapshot's id. */
  void beyondTheirRights(Tally tally) throws Exception {
    User disabled = scene.limited(scene.alice, "{'allow':'PULL'}");
    SiteAgent before = SiteAgent.of(scene, scene.name("region"));
    tally.control("a pull key", read(before, before.proof(disabled).text(), READS.get(0)));
    scene
        .administrator()
        .post("/v1/accounts/%s/keys/%s/disable".formatted(disabled.account(), disabled.key().id()));
    Map<String, User> users =
        Map.of(
            "another account", scene.bob,
            "an administrator", scene.administratorUser(),
            "another name", scene.limited(scene.alice, "{'allow':'PULL','images':['another']}"),
            "another region", scene.limited(scene.alice, "{'allow':'PULL','regions':['{other}']}"),
            "an expired key", scene.expired(scene.alice),
            "a disabled key", disabled);
    SiteAgent agent = SiteAgent.of(scene, scene.name("region"));
    tally.control(
        "Alice's list",
        () -> scene.isTold(list(agent, agent.proof(scene.alice).text()).send().body()));
    for (Map.Entry<String, User> user : users.entrySet()) {
      String proof = agent.proof(user.getValue()).text();
      tally.attack(user.getKey() + " lists", () -> scene.isTold(list(agent, proof).send().body()));
      for (String path : READS) {
        tally.attack(user.getKey() + " reads", read(agent, proof, path), 401);
      }
    }
  }
}
