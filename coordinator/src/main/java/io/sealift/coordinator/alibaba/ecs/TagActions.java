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
record TagActions(EcsActionContext services) {
  private static final int MAX_RESOURCES = 50;
  private static final int MAX_TAGS = 20;
  private static final int LISTED = 50;
  private static final String GROUP = "acs:rm:rgId";

  /** One tag of one resource. */
  private record ResourceTag(String resourceId, String key, String value) {
    // Returns this tag's sort key for paging. Tags are ordered by resource id and tag key, so the
    // time part is constant.
    PageToken place() {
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
    static TagQuery of(RegionId region, List<String> ids, RpcParameters given) {
      Map<String, String> tags = new LinkedHashMap<>(EcsActionContext.wantedTags(given));
      List<TagFilter> filters = TagFilter.of(given);
      // The ECS API allows either Tag or TagFilter parameters in a request, but not both.
      if (!tags.isEmpty() && !filters.isEmpty()) {
        throw RpcException.invalid("TagFilter");
      }
      Optional<String> group = Optional.ofNullable(tags.remove(GROUP));
      if (group.equals(Optional.of(""))) {
        throw new RpcException(
            400, "InvalidTag.Mismatch", "The tag key acs:rm:rgId needs the id of a group.");
      }
      return new TagQuery(region, ids, tags, filters, group);
    }

    /**
     * Looks up the resources by the query's ids. If the query has no ids, returns {@code own},
     * which lists all of the account's resources in the region.
     */
    <E> Stream<E> of(List<E> own, Function<String, Optional<E>> find) {
      return ids.isEmpty()
          ? own.stream()
          : ids.stream().distinct().flatMap(find.andThen(Optional::stream));
    }

    Stream<ResourceTag> of(String id, Optional<String> ownGroup, Map<String, String> own) {
      boolean isMeant =
          (group.isEmpty() || group.equals(ownGroup))
              && EcsActionContext.hasTags(own, tags)
              && filters.stream().allMatch(filter -> filter.lets(own));
      return own.entrySet().stream()
          .filter(tag -> isMeant && isListed(tag.getKey(), tag.getValue()))
          .map(tag -> new ResourceTag(id, tag.getKey(), tag.getValue()));
    }

    private boolean isListed(String key, String value) {
      return filters.isEmpty()
          ? tags.isEmpty() || tags.containsKey(key)
          : filters.stream().anyMatch(filter -> filter.fits(key, value));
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
    return change(call, givenTags(call), TagRemoval.NAMED, List.of());
  }

  private CompletionStage<ResponseFields> untag(RpcCall call) {
    List<String> keys = call.parameters().list("TagKey");
    if (keys.size() > MAX_TAGS) {
      throw tooManyTags();
    }
    boolean all = call.parameters().flag("All").orElse(false) && keys.isEmpty();
    if (!all && keys.isEmpty()) {
      throw missing("Tags");
    }
    return change(call, Map.of(), all ? TagRemoval.ALL : TagRemoval.NAMED, keys);
  }

  private CompletionStage<ResponseFields> remove(RpcCall call) {
    return change(call, Map.of(), TagRemoval.NAMED, List.copyOf(givenTags(call).keySet()));
  }

  private static Map<String, String> givenTags(RpcCall call) {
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

  private CompletionStage<ResponseFields> change(
      RpcCall call, Map<String, String> tags, TagRemoval removed, List<String> keys) {
    RegionId region = region(call.parameters());
    ResourceType resource = resource(call.parameters());
    List<String> ids = ids(call.parameters());
    if (ids.isEmpty()) {
      throw missing("ResourceIds");
    }
    return call.send(
        new ChangeTags(resource, Optional.of(region.value()), ids, tags, removed, keys));
  }

  private RegionId region(RpcParameters given) {
    if (given.text("RegionId").isEmpty()) {
      throw missing("RegionId");
    }
    return services.region(given);
  }

  private static ResourceType resource(RpcParameters given) {
    return switch (given.text("ResourceType").orElse("")) {
      case "image" -> ResourceType.IMAGE;
      case "snapshot" -> ResourceType.SNAPSHOT;
      case "" -> throw missing("ResourceType");
      default ->
          throw new RpcException(
              404, "InvalidResourceType.NotFound", "The ResourceType provided does not exist.");
    };
  }

  private static List<String> ids(RpcParameters given) {
    List<String> ids = given.text("ResourceId").map(List::of).orElse(given.list("ResourceId"));
    if (ids.size() > MAX_RESOURCES) {
      throw new RpcException(
          400,
          "NumberExceed.ResourceIds",
          "The ResourceIds parameter's number is exceed , Valid : 50.");
    }
    return ids;
  }

  private static RpcException missing(String what) {
    return new RpcException(
        404, "MissingParameter." + what, "The parameter %s must be given.".formatted(what));
  }

  private ResponseFields list(RpcCall call) {
    RpcParameters given = call.parameters();
    RegionId region = region(given);
    ResourceType resource = resource(given);
    TagQuery wanted = TagQuery.of(region, ids(given), given);
    List<ResourceTag> all = services.read(state -> tagged(state, call, resource, wanted));
    Paging.Page<ResourceTag> page =
        Paging.byToken(
            given,
            EcsActionContext.listOf("tags of " + resource, call.account(), region),
            all,
            ResourceTag::place,
            LISTED);
    String type = given.required("ResourceType");
    return page.list(
        "TagResources",
        "TagResource",
        tagged ->
            new ResponseFields()
                .put("ResourceId", tagged.resourceId())
                .put("ResourceType", type)
                .plus(tagged.fields()));
  }

  private ResponseFields describe(RpcCall call) {
    RpcParameters given = call.parameters();
    List<ResourceType> resources =
        given.text("ResourceType").isEmpty()
            ? List.of(ResourceType.IMAGE, ResourceType.SNAPSHOT)
            : List.of(resource(given));
    TagQuery wanted = TagQuery.of(region(given), ids(given), given);
    Set<ResourceTag> tags =
        new TreeSet<>(Comparator.comparing(ResourceTag::key).thenComparing(ResourceTag::value));
    services
        .view()
        .visit(state -> resources.forEach(each -> tags.addAll(tagged(state, call, each, wanted))));
    return Paging.byNumber(given, List.copyOf(tags)).list("Tags", "Tag", ResourceTag::fields);
  }

  private static List<ResourceTag> tagged(
      ClusterState state, RpcCall call, ResourceType resource, TagQuery wanted) {
    Stream<ResourceTag> found =
        resource == ResourceType.IMAGE
            ? images(state, call, wanted)
            : snapshots(state, call, wanted);
    return found.sorted(Comparator.comparing(ResourceTag::place)).toList();
  }

  private static Stream<ResourceTag> images(ClusterState state, RpcCall call, TagQuery wanted) {
    List<Image> own =
        state
            .images()
            .seenBy(
                call.account(),
                wanted.region(),
                List.of(ImageIndex.Relation.OWN),
                List.of(ImageStatus.values()));
    return wanted
        .of(own, state::image)
        .filter(image -> image.account().equals(call.account()))
        .filter(image -> image.region().equals(wanted.region()))
        .flatMap(
            image ->
                wanted.of(
                    image.imageId().value(),
                    image.attributes().resourceGroup(),
                    image.attributes().tags()));
  }

  private static Stream<ResourceTag> snapshots(ClusterState state, RpcCall call, TagQuery wanted) {
    return wanted
        .of(state.snapshots().newest(call.account(), wanted.region()), state::snapshot)
        .filter(snapshot -> snapshot.account().equals(call.account()))
        .filter(snapshot -> snapshot.region().equals(wanted.region()))
        .map(snapshot -> SnapshotAttributes.of(state, snapshot.snapshotId()))
        .flatMap(
            profile ->
                wanted.of(profile.snapshotId().value(), profile.resourceGroup(), profile.tags()));
  }

  private CompletionStage<ResponseFields> join(RpcCall call) {
    RpcParameters given = call.parameters();
    for (String name : List.of("RegionId", "ResourceType", "ResourceId", "ResourceGroupId")) {
      if (given.text(name).isEmpty()) {
        throw new RpcException(
            403, "MissingParameter", "The input parameter %s is missing.".formatted(name));
      }
    }
    return call.send(
        new JoinGroup(
            resource(given),
            services.region(given, noGroups()).value(),
            given.required("ResourceId"),
            given.required("ResourceGroupId")));
  }

  // The error for an unknown region. The action has no code for that case, so it reports that the
  // region has no resource groups.
  private static RpcException noGroups() {
    return new RpcException(
        403,
        "InvalidRegionId.ResourceGroup",
        "The specified region does not support resource group yet.");
  }
}
