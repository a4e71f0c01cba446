package io.sealift.protocol.api;

import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import io.sealift.runtime.json.JsonFlag;
import java.util.List;
import java.util.Optional;

/**
 * What a host saves, so that it can use its site without a coordinator.
 *
 * @param session the caller, as {@code GET /v1/sessions/current} describes it
 * @param signingKeys the coordinators' Ed25519 keys, which sign each image in a site's view
 * @param sites the regions in the caller's scope
 */
public record SitesJson(
    AccountApi.SessionJson session, List<String> signingKeys, List<SiteJson> sites) {
  /**
   * A region's agents, and whether their view of images and rights is up to date.
   *
   * @param agents the running agents, followed by the disconnected agents that may still serve
   *     hosts
   * @param behind why the site may still serve an older view: its hosts do not get new releases,
   *     and keep withdrawn rights. Absent if it has applied all changes
   * @param catchingUp true if the changes are on their way to a connected agent, so that waiting
   *     helps
   */
  public record SiteJson(
      RegionId region,
      List<SiteAgentJson> agents,
      Optional<String> behind,
      @JsonFlag boolean catchingUp) {}

  /**
   * An agent that answers hosts.
   *
   * @param endpoint its control port
   * @param publicKey the agent's long-term Ed25519 key, with which hosts verify its certificate
   * @param others the agent's alternative addresses
   * @param tunnel true if a tunnel through the API's port also leads to this agent
   * @param tunnelAgent the agent to name when opening that tunnel
   */
  public record SiteAgentJson(
      Endpoint endpoint,
      String publicKey,
      Optional<OtherAddresses> others,
      @JsonFlag boolean tunnel,
      Optional<QualifiedAgentId> tunnelAgent) {}
}
