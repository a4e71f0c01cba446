package io.sealift.coordinator.alibaba.rpc;

import io.sealift.coordinator.command.CatalogCommand.ChangeTags;
import io.sealift.coordinator.command.CatalogCommand.ResourceType;
import io.sealift.coordinator.command.CatalogCommand.TagRemoval;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The actions {@code TagResources}, {@code UntagResources} and {@code ListTagResources}, shared by
 * Alibaba Cloud's KMS and ROS APIs.
 *
 * @param typeName the value of {@code ResourceType}
 * @param tagsOf returns the tags of a resource; throws if the caller has no such resource
 * @param toResponse builds the response from the listed tags
 */
public record ResourceTagActions(
    String typeName,
    ResourceType resourceType,
    BiFunction<RpcCall, String, Map<String, String>> tagsOf,
    Function<Stream<ResponseFields>, ResponseFields> toResponse) {
  private static final int MAX_RESOURCES = 50;

  public void addTo(RpcActionRegistrar actions) {
    withCommonParameters(actions.change("TagResources", this::tag))
        .honoured("Tag.N.Key", "Tag.N.Value");
    withCommonParameters(actions.change("UntagResources", this::untag)).honoured("TagKey.N", "All");
    withCommonParameters(actions.read("ListTagResources", this::list))
        .unsupported("Tag.N.Key", "Tag.N.Value")
        .ignored("NextToken", "the list has one page");
  }

  private static ActionSpec withCommonParameters(ActionSpec spec) {
    return spec.required("ResourceType", "ResourceId.N").honoured("RegionId");
  }

  private CompletionStage<ResponseFields> tag(RpcCall call) {
    Map<String, String> tags = new LinkedHashMap<>();
    for (RpcParameters tag : call.parameters().objects("Tag")) {
      if (tags.put(tag.required("Key"), tag.text("Value").orElse("")) != null) {
        throw RpcException.invalid("Tag");
      }
    }
    if (tags.isEmpty()) {
      throw RpcException.missing("Tag.1.Key");
    }
    return changeTags(call, tags, TagRemoval.NAMED, List.of());
  }

  private CompletionStage<ResponseFields> untag(RpcCall call) {
    List<String> keys = call.parameters().list("TagKey");
    boolean removeAll = call.parameters().flag("All").orElse(false) && keys.isEmpty();
    if (keys.isEmpty() && !removeAll) {
      throw RpcException.missing("TagKey.1");
    }
    return changeTags(call, Map.of(), removeAll ? TagRemoval.ALL : TagRemoval.NAMED, keys);
  }

  private CompletionStage<ResponseFields> changeTags(
      RpcCall call, Map<String, String> tags, TagRemoval removal, List<String> keys) {
    List<String> ids = List.copyOf(tagsByResource(call).keySet());
    return call.send(new ChangeTags(resourceType, Optional.empty(), ids, tags, removal, keys));
  }

  private Map<String, Map<String, String>> tagsByResource(RpcCall call) {
    if (!call.required("ResourceType").equals(typeName)) {
      throw RpcException.invalid("ResourceType");
    }
    List<String> ids = call.parameters().list("ResourceId");
    if (ids.size() > MAX_RESOURCES) {
      throw RpcException.invalid("ResourceId");
    }
    Map<String, Map<String, String>> tagsByResource = new LinkedHashMap<>();
    ids.forEach(id -> tagsByResource.put(id, tagsOf.apply(call, id)));
    return tagsByResource;
  }

  private ResponseFields list(RpcCall call) {
    return toResponse.apply(
        tagsByResource(call).entrySet().stream()
            .flatMap(entry -> tagFields(entry.getKey(), entry.getValue())));
  }

  private Stream<ResponseFields> tagFields(String id, Map<String, String> tags) {
    return ResponseFields.pairs(tags, "TagKey", "TagValue")
        .map(new ResponseFields().put("ResourceId", id).put("ResourceType", typeName)::plus);
  }
}
