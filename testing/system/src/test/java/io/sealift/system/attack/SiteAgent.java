package io.sealift.system.attack;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.SitesJson;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.IOException;
import java.net.URI;

/** An agent as the hosts of its site call it, with one of its challenges. */
record SiteAgent(RegionId region, Server server, String challenge) {
  /** Greets an agent of the region, once it has applied all changes so far. */
  static SiteAgent of(Scene scene, String region) throws IOException {
    SitesJson.SiteJson site =
        scene.administrator().awaitSites().sites().stream()
            .filter(each -> each.region().value().equals(region))
            .findFirst()
            .orElseThrow();
    Server server =
        new Server(
            URI.create("https://" + site.agents().get(0).endpoint()),
            LeafCertificateChecker.context(anyCertificate -> {}).getSocketFactory());
    JsonNode greeting = Call.plain(server, "GET", HostApi.GREET.path(), "").send().json();
    return new SiteAgent(site.region(), server, greeting.required("challenge").asText());
  }

  HostAccessKeyProof proof(User user) {
    return HostAccessKeyProof.of(user.key(), region, challenge);
  }

  Call post(String proof, String path, String body) {
    return Call.plain(server, "POST", path, body).with("authorization", "Sealift-Ticket " + proof);
  }

  Call post(User user, ApiRoute<?, ?> route, JsonNode body) {
    return post(proof(user).text(), route.path(), body.toString());
  }
}
