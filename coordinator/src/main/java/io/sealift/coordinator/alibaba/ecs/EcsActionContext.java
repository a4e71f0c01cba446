package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.AlibabaProduct;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistry;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.model.RegionId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** The dependencies and helper methods that the handlers of the Alibaba Cloud ECS API share. */
public record EcsActionContext(
    ClusterStateReplica replica,
    ProgressAggregator progress,
    LiveAgents agents,
    CatalogPolicy policy,
    IdSource ids) {
  private static final int MAX_TAGS = 20;
  private static final String NO_OSS_MESSAGE =
      "ImportImage and ExportImage are not supported, because Sealift has no OSS. Use the commands"
          + " \"sealift image import\" and \"sealift image export\".";

  public void addTo(RpcActionRegistry registry) {
    RpcActionRegistrar actions = new RpcActionRegistrar(registry, AlibabaProduct.ECS);
    new RegionActions(this).addTo(actions);

    new DescribeImageActions(this).addTo(actions);
    new CreateImageAction(this).addTo(actions);
    new ImageActions(this).addTo(actions);
    new SnapshotActions(this).addTo(actions);
    new TagActions(this).addTo(actions);
    registry.refuse(AlibabaProduct.ECS, "ImportImage", NO_OSS_MESSAGE);
    registry.refuse(AlibabaProduct.ECS, "ExportImage", NO_OSS_MESSAGE);
  }

  public <T> T read(Function<ClusterState, T> query) {
    return replica.read(query);
  }

  /** Returns the request's idempotency token, or a new one for a request that names none. */
  public String clientToken(RpcParameters parameters) {
    return parameters.text("ClientToken").orElseGet(() -> "rpc-" + ids.next());
  }

  TargetCopy firstTarget(String jobId) {
    return replica.read(state -> state.targets(state.job(jobId).orElseThrow()).get(0));
  }

  /**
   * Returns the region that the request names.
   *
   * @throws RpcException with status 404 and {@code InvalidRegionId.NotFound} for an unknown region
   */
  public RegionId region(RpcParameters parameters) {
    return region(parameters, 404);
  }

  /**
   * Returns the region that the request names. An unknown region is refused with the HTTP status
   * {@code status}, which differs between ECS actions.
   */
  RegionId region(RpcParameters parameters, int status) {
    return region(
        parameters,
        new RpcException(
            status, "InvalidRegionId.NotFound", "The specified RegionId does not exist."));
  }

  /**
   * Returns the region that the request names. Throws {@code unknownRegionError} if it does not
   * exist.
   */
  RegionId region(RpcParameters parameters, RpcException unknownRegionError) {
    String text = parameters.required("RegionId");
    return replica.regions().stream()
        .filter(region -> region.value().equals(text))
        .findFirst()
        .orElseThrow(() -> unknownRegionError);
  }

  /**
   * Returns an identifier for a paged listing, so that its page tokens cannot be used with another
   * listing.
   */
  static String pagingScope(String resourceKind, AccountId account, RegionId region) {
    return String.join("/", resourceKind, account.value(), region.value());
  }

  static Map<String, String> tags(RpcParameters parameters) {
    return tags(parameters, new RpcException(403, "QuotaExceed.Tags", "The quota of tags is 20."));
  }

  static Map<String, String> tags(RpcParameters parameters, RpcException tooManyTagsError) {
    Map<String, String> tags = new LinkedHashMap<>();
    int count = 0;
    for (RpcParameters tag : parameters.objects("Tag")) {
      String key = tag.text("Key").or(() -> tag.text("key")).orElse("");
      String value = tag.text("Value").or(() -> tag.text("value")).orElse("");
      count++;
      if (tags.put(key, value) != null) {
        throw new RpcException(400, "Duplicate.TagKey", "The Tag.N.Key contain duplicate key.");
      }
    }
    if (count > MAX_TAGS) {
      throw tooManyTagsError;
    }
    return tags;
  }

  /** Returns the tags that a search requires. An empty value matches every value. */
  static Map<String, String> requiredTags(RpcParameters parameters) {
    Map<String, String> requiredTags =
        tags(
            parameters,
            new RpcException(400, "InvalidTagCount", "The specified tags are more than 20."));
    if (requiredTags.containsKey("")) {
      throw new RpcException(
          400, "InvalidTag.Mismatch", "The specified Tag.n.Key and Tag.n.Value are not match.");
    }
    return requiredTags;
  }

  static boolean hasTags(Map<String, String> tags, Map<String, String> requiredTags) {
    return requiredTags.entrySet().stream()
        .allMatch(tag ->
            tag.getValue().isEmpty()
                ? tags.containsKey(tag.getKey())
                : tag.getValue().equals(tags.get(tag.getKey())));
  }
}
