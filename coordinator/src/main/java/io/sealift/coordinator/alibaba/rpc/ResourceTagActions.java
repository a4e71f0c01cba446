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
 * @param type the value of {@code ResourceType}
 * @param tagsOf returns the tags of a resource; throws if the caller has no such resource
 * @param answer builds the response from the listed tags
 */
public record ResourceTagActions(
    String type,
    ResourceType resource,
    BiFunction<RpcCall, String, Map<String, String>> tagsOf,
    Function<Stream<ResponseFields>, ResponseFields> answer) {
  private static final int MAX_RESOURCES = 50;

  public void addTo(RpcActionRegistrar actions) {
    common(actions.change("TagResources", this::tag)).honoured("Tag.N.Key", "Tag.N.Value");
    common(actions.change("UntagResources", this::untag)).honoured("TagKey.N", "All");
    common(actions.read("ListTagResources", this::list))
        .unsupported("Tag.N.Key", "Tag.N.Value")
        .ignored("NextToken", "the list has one page");
  }

  private static ActionSpec common(ActionSpec spec) {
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
    return change(call, tags, TagRemoval.NAMED, List.of());
  }

  private CompletionStage<ResponseFields> untag(RpcCall call) {
    List<String> keys = call.parameters().list("TagKey");
    boolean all = call.parameters().flag("All").orElse(false) && keys.isEmpty();
    if (keys.isEmpty() && !all) {
      throw RpcException.missing("TagKey.1");
    }
    return change(call, Map.of(), all ? TagRemoval.ALL : TagRemoval.NAMED, keys);
  }

  private CompletionStage<ResponseFields> change(
      RpcCall call, Map<String, String> tags, TagRemoval removed, List<String> keys) {
    List<String> ids = List.copyOf(resources(call).keySet());
    return call.send(new ChangeTags(resource, Optional.empty(), ids, tags, removed, keys));
  }

  private Map<String, Map<String, String>> resources(RpcCall call) {
    if (!call.required("ResourceType").equals(type)) {
      throw RpcException.invalid("ResourceType");
    }
    List<String> ids = call.parameters().list("ResourceId");
    if (ids.size() > MAX_RESOURCES) {
      throw RpcException.invalid("ResourceId");
    }
    Map<String, Map<String, String>> found = new LinkedHashMap<>();
    ids.forEach(id -> found.put(id, tagsOf.apply(call, id)));
    return found;
  }

  private ResponseFields list(RpcCall call) {
    return answer.apply(
        resources(call).entrySet().stream()
            .flatMap(found -> listed(found.getKey(), found.getValue())));
  }

  private Stream<ResponseFields> listed(String id, Map<String, String> tags) {
    return ResponseFields.pairs(tags, "TagKey", "TagValue")
        .map(new ResponseFields().put("ResourceId", id).put("ResourceType", type)::plus);
  }
}
