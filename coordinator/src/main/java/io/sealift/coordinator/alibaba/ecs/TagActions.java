package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.PageToken;
import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand.ChangeTags;
import io.sealift.coordinator.command.CatalogCommand.JoinGroup;
import io.sealift.coordinator.command.CatalogCommand.ResourceType;
import io.sealift.coordinator.command.CatalogCommand.TagRemoval;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.ImageIndex;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lists and changes the tags and resource groups of images and snapshots. */
record TagActions(EcsActionContext context) {
  private static final int MAX_RESOURCES = 50;
  private static final int MAX_TAGS = 20;
  private static final int PAGE_SIZE = 50;
  private static final String RESOURCE_GROUP_TAG = "acs:rm:rgId";

  /** One tag of one resource. */
  private record ResourceTag(String resourceId, String key, String value) {
    // Returns this tag's sort key for paging. Tags are ordered by resource id and tag key, so the
    // time part is constant.
    PageToken pageToken() {
      return new PageToken(Instant.EPOCH, resourceId + "/" + key);
    }

    ResponseFields fields() {
      return new ResponseFields().put("TagKey", key).put("TagValue", value);
    }
  }

  /**
   * Selects the tags to list. Without ids, all resources are searched.
   *
   * @param tags a resource must have all of these; an empty value matches every value
   * @param filters a resource must match all of these
   * @param group the resource group that a resource must belong to
   */
  private record TagQuery(
      RegionId region,
      List<String> ids,
      Map<String, String> tags,
      List<TagFilter> filters,
      Optional<String> group) {
    static TagQuery of(RegionId region, List<String> ids, RpcParameters parameters) {
      Map<String, String> tags = new LinkedHashMap<>(EcsActionContext.requiredTags(parameters));
      List<TagFilter> filters = TagFilter.of(parameters);
      // The ECS API allows either Tag or TagFilter parameters in a request, but not both.
      if (!tags.isEmpty() && !filters.isEmpty()) {
        throw RpcException.invalid("TagFilter");
      }
      Optional<String> group = Optional.ofNullable(tags.remove(RESOURCE_GROUP_TAG));
      if (group.equals(Optional.of(""))) {
        throw new RpcException(
            400, "InvalidTag.Mismatch", "The tag key acs:rm:rgId needs the id of a group.");
      }
      return new TagQuery(region, ids, tags, filters, group);
    }

    /**
     * Looks up the resources by the query's ids. If the query has no ids, returns {@code
     * ownedResources}, which lists all of the account's resources in the region.
     */
    <E> Stream<E> of(List<E> ownedResources, Function<String, Optional<E>> find) {
      return ids.isEmpty()
          ? ownedResources.stream()
          : ids.stream().distinct().flatMap(find.andThen(Optional::stream));
    }

    Stream<ResourceTag> of(
        String id, Optional<String> resourceGroup, Map<String, String> resourceTags) {
      boolean resourceMatches =
          (group.isEmpty() || group.equals(resourceGroup))
              && EcsActionContext.hasTags(resourceTags, tags)
              && filters.stream().allMatch(filter -> filter.matchesAny(resourceTags));
      return resourceTags.entrySet().stream()
          .filter(tag -> resourceMatches && isListed(tag.getKey(), tag.getValue()))
          .map(tag -> new ResourceTag(id, tag.getKey(), tag.getValue()));
    }

    private boolean isListed(String key, String value) {
      return filters.isEmpty()
          ? tags.isEmpty() || tags.containsKey(key)
          : filters.stream().anyMatch(filter -> filter.matches(key, value));
    }
  }

  void addTo(RpcActionRegistrar actions) {
    // No parameter is declared as required: the tag actions have special error codes for missing
    // parameters, so their handlers check them.
    actions
        .change("TagResources", this::tag)
        .honoured("RegionId", "ResourceType", "ResourceId.N", "Tag.N.Key", "Tag.N.Value");
    actions
        .change("UntagResources", this::untag)
        .honoured("RegionId", "ResourceType", "ResourceId.N", "TagKey.N", "All");
    actions
        .read("ListTagResources", this::list)
        .honoured(
            "RegionId",
            "ResourceType",
            "ResourceId.N",
            "Tag.N.Key",
            "Tag.N.Value",
            "TagFilter.N.TagKey",
            "TagFilter.N.TagValues.N",
            "NextToken");
    // The ECS API's legacy tag actions, which take a single resource.
    actions
        .change("AddTags", this::tag)
        .honoured("RegionId", "ResourceType", "ResourceId", "Tag.N.Key", "Tag.N.Value");
    actions
        .change("RemoveTags", this::remove)
        .honoured("RegionId", "ResourceType", "ResourceId", "Tag.N.Key", "Tag.N.Value");
    actions
        .read("DescribeTags", this::describe)
        .honoured(
            "RegionId",
            "ResourceType",
            "ResourceId",
            "Tag.N.Key",
            "Tag.N.Value",
            "PageNumber",
            "PageSize")
        .unsupported("Category");
    actions
        .change("JoinResourceGroup", this::join)
        .honoured("RegionId", "ResourceType", "ResourceId", "ResourceGroupId");
  }

  private CompletionStage<ResponseFields> tag(RpcCall call) {
    return changeTags(call, requireTags(call), TagRemoval.NAMED, List.of());
  }

  private CompletionStage<ResponseFields> untag(RpcCall call) {
    List<String> keys = call.parameters().list("TagKey");
    if (keys.size() > MAX_TAGS) {
      throw tooManyTags();
    }
    boolean removeAll = call.parameters().flag("All").orElse(false) && keys.isEmpty();
    if (!removeAll && keys.isEmpty()) {
      throw missing("Tags");
    }
    return changeTags(call, Map.of(), removeAll ? TagRemoval.ALL : TagRemoval.NAMED, keys);
  }

  private CompletionStage<ResponseFields> remove(RpcCall call) {
    return changeTags(call, Map.of(), TagRemoval.NAMED, List.copyOf(requireTags(call).keySet()));
  }

  private static Map<String, String> requireTags(RpcCall call) {
    Map<String, String> tags = EcsActionContext.tags(call.parameters(), tooManyTags());
    if (tags.isEmpty()) {
      throw missing("Tags");
    }
    return tags;
  }

  private static RpcException tooManyTags() {
    return new RpcException(
        400, "NumberExceed.Tags", "The Tags parameter's number is exceed , Valid : 20.");
  }

  private CompletionStage<ResponseFields> changeTags(
      RpcCall call, Map<String, String> tags, TagRemoval removal, List<String> keys) {
    RegionId region = region(call.parameters());
    ResourceType resourceType = resourceType(call.parameters());
    List<String> ids = ids(call.parameters());
    if (ids.isEmpty()) {
      throw missing("ResourceIds");
    }
    return call.send(
        new ChangeTags(resourceType, Optional.of(region.value()), ids, tags, removal, keys));
  }

  private RegionId region(RpcParameters parameters) {
    if (parameters.text("RegionId").isEmpty()) {
      throw missing("RegionId");
    }
    return context.region(parameters);
  }

  private static ResourceType resourceType(RpcParameters parameters) {
    return switch (parameters.text("ResourceType").orElse("")) {
      case "image" -> ResourceType.IMAGE;
      case "snapshot" -> ResourceType.SNAPSHOT;
      case "" -> throw missing("ResourceType");
      default ->
          throw new RpcException(
              404, "InvalidResourceType.NotFound", "The ResourceType provided does not exist.");
    };
  }

  private static List<String> ids(RpcParameters parameters) {
    List<String> ids =
        parameters.text("ResourceId").map(List::of).orElse(parameters.list("ResourceId"));
    if (ids.size() > MAX_RESOURCES) {
      throw new RpcException(
          400,
          "NumberExceed.ResourceIds",
          "The ResourceIds parameter's number is exceed , Valid : 50.");
    }
    return ids;
  }

  private static RpcException missing(String parameter) {
    return new RpcException(
        404,
        "MissingParameter." + parameter,
        "The parameter %s must be given.".formatted(parameter));
  }

  private ResponseFields list(RpcCall call) {
    RpcParameters parameters = call.parameters();
    RegionId region = region(parameters);
    ResourceType resourceType = resourceType(parameters);
    TagQuery query = TagQuery.of(region, ids(parameters), parameters);
    List<ResourceTag> resourceTags =
        context.read(state -> findTags(state, call, resourceType, query));
    Paging.Page<ResourceTag> page =
        Paging.byToken(
            parameters,
            EcsActionContext.pagingScope("tags of " + resourceType, call.account(), region),
            resourceTags,
            ResourceTag::pageToken,
            PAGE_SIZE);
    String type = parameters.required("ResourceType");
    return page.list(
        "TagResources",
        "TagResource",
        tag ->
            new ResponseFields()
                .put("ResourceId", tag.resourceId())
                .put("ResourceType", type)
                .plus(tag.fields()));
  }

  private ResponseFields describe(RpcCall call) {
    RpcParameters parameters = call.parameters();
    List<ResourceType> resourceTypes =
        parameters.text("ResourceType").isEmpty()
            ? List.of(ResourceType.IMAGE, ResourceType.SNAPSHOT)
            : List.of(resourceType(parameters));
    TagQuery query = TagQuery.of(region(parameters), ids(parameters), parameters);
    Set<ResourceTag> tags =
        new TreeSet<>(Comparator.comparing(ResourceTag::key).thenComparing(ResourceTag::value));
    context
        .replica()
        .visit(state ->
            resourceTypes.forEach(
                resourceType -> tags.addAll(findTags(state, call, resourceType, query))));
    return Paging.byNumber(parameters, List.copyOf(tags)).list("Tags", "Tag", ResourceTag::fields);
  }

  private static List<ResourceTag> findTags(
      ClusterState state, RpcCall call, ResourceType resourceType, TagQuery query) {
    Stream<ResourceTag> resourceTags =
        resourceType == ResourceType.IMAGE
            ? imageTags(state, call, query)
            : snapshotTags(state, call, query);
    return resourceTags.sorted(Comparator.comparing(ResourceTag::pageToken)).toList();
  }

  private static Stream<ResourceTag> imageTags(ClusterState state, RpcCall call, TagQuery query) {
    List<Image> ownedResources =
        state
            .images()
            .seenBy(
                call.account(),
                query.region(),
                List.of(ImageIndex.Relation.OWN),
                List.of(ImageStatus.values()));
    return query
        .of(ownedResources, state::image)
        .filter(image -> image.account().equals(call.account()))
        .filter(image -> image.region().equals(query.region()))
        .flatMap(image ->
            query.of(
                image.imageId().value(),
                image.attributes().resourceGroup(),
                image.attributes().tags()));
  }

  private static Stream<ResourceTag> snapshotTags(
      ClusterState state, RpcCall call, TagQuery query) {
    return query
        .of(state.snapshots().newest(call.account(), query.region()), state::snapshot)
        .filter(snapshot -> snapshot.account().equals(call.account()))
        .filter(snapshot -> snapshot.region().equals(query.region()))
        .map(snapshot -> SnapshotAttributes.of(state, snapshot.snapshotId()))
        .flatMap(attributes ->
            query.of(
                attributes.snapshotId().value(), attributes.resourceGroup(), attributes.tags()));
  }

  private CompletionStage<ResponseFields> join(RpcCall call) {
    RpcParameters parameters = call.parameters();
    for (String name : List.of("RegionId", "ResourceType", "ResourceId", "ResourceGroupId")) {
      if (parameters.text(name).isEmpty()) {
        throw new RpcException(
            403, "MissingParameter", "The input parameter %s is missing.".formatted(name));
      }
    }
    return call.send(
        new JoinGroup(
            resourceType(parameters),
            context.region(parameters, resourceGroupsUnsupported()).value(),
            parameters.required("ResourceId"),
            parameters.required("ResourceGroupId")));
  }

  // The error for an unknown region. The action has no code for that case, so it reports that the
  // region has no resource groups.
  private static RpcException resourceGroupsUnsupported() {
    return new RpcException(
        403,
        "InvalidRegionId.ResourceGroup",
        "The specified region does not support resource group yet.");
  }
}
