package io.sealift.protocol.api;

import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.runtime.json.JsonFlag;
import java.util.List;
import java.util.Optional;

/** The REST routes for regions, their agents and the links between them. */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class RegionApi {
  public static final ApiRoute<ListFilter, RegionsJson> LIST_REGIONS =
      ApiRoute.get("/v1/regions", RegionsJson.class);
  public static final ApiRoute<ListFilter, AgentsJson> LIST_AGENTS =
      ApiRoute.get("/v1/agents", AgentsJson.class);
  public static final ApiRoute<ListFilter, LinksJson> LIST_LINKS =
      ApiRoute.get("/v1/links", LinksJson.class);
  public static final ApiRoute<Empty, SitesJson> LIST_SITES =
      ApiRoute.get("/v1/sites", SitesJson.class);
  public static final ApiRoute<Empty, ProblemsJson> LIST_PROBLEMS =
      ApiRoute.get("/v1/problems", ProblemsJson.class);
  public static final ApiRoute<NewRegion, AddedRegion> ADD_REGION =
      ApiRoute.post("/v1/regions", AddedRegion.class);
  public static final ApiRoute<Replacement, OperationAccepted> REPLACE_MACHINE =
      ApiRoute.postOnce("/v1/regions/:region/replace-machine", OperationAccepted.class);
  public static final ApiRoute<RegionsChange, Empty> CHANGE_REGIONS =
      ApiRoute.post("/v1/region-settings", Empty.class);
  public static final ApiRoute<Empty, RegionRemovalJson> GET_REGION_REMOVAL =
      ApiRoute.get("/v1/regions/:region/removal", RegionRemovalJson.class);
  public static final ApiRoute<RemovalQuery, RemovedRegion> REMOVE_REGION =
      ApiRoute.repeatableDelete("/v1/regions/:region", RemovedRegion.class);

  /**
   * @param maxTargets how many regions one copy request may name
   * @param program the Sealift release of the coordinator that answers
   */
  public record RegionsJson(List<RegionJson> regions, int maxTargets, ProgramJson program) {}

  /** The cluster's current problems. Those that need a person's action come first. */
  public record ProblemsJson(List<Problem> problems) {}

  public record AgentsJson(List<AgentJson> agents) {}

  public record LinksJson(List<LinkJson> links) {}

  public record NewRegion(RegionId region) {}

  /**
   * @param principal the Kafka user of the region's agents
   */
  public record AddedRegion(RegionId region, String principal) {}

  /**
   * @param force true removes the region even if data would be lost
   */
  public record RemovalQuery(@JsonFlag boolean force) {}

  /**
   * @param force true replaces the region's machine even if data would be lost
   * @param keyRingId the key ring that the new machine gets from a backup. If the region had a
   *     different key ring, its keys are declared lost
   */
  public record Replacement(@JsonFlag boolean force, Optional<KeyRingId> keyRingId) {}

  /**
   * @param remaining a command that an administrator must still run to end the region's access to
   *     Kafka
   */
  public record RemovedRegion(RegionId region, Optional<String> remaining) {}

  public record RegionsChange(List<String> regions, RegionChange change) {}

  /**
   * The data and work that would be lost or affected if the region were removed.
   *
   * @param images the number of its finished images
   * @param onlyCopies the images and single snapshots that no other region has, in words; at most
   *     1000
   * @param keys the number of users' keys
   * @param holds the number of linked disks that read its images
   * @param jobs the number of running copies and imports that would fail
   * @param rules the image names, as {@code account/name}, whose replication rules list the region
   * @param hubOf the regions that fetch through it
   * @param offlineLimit whether the site has a limit for working offline. Without it, a removed
   *     site keeps serving its hosts
   */
  public record RegionRemovalJson(
      RegionId region,
      long images,
      List<String> onlyCopies,
      long keys,
      long holds,
      long jobs,
      List<String> rules,
      List<RegionId> hubOf,
      boolean offlineLimit) {}

  private RegionApi() {}
}
