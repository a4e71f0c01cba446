package io.sealift.coordinator.alibaba.kms;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.alibaba.rpc.ResourceTagActions;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand.ChangeTags;
import io.sealift.coordinator.command.CatalogCommand.ResourceType;
import io.sealift.coordinator.command.CatalogCommand.TagRemoval;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.runtime.json.StrictJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lists and changes the tags of keys. */
record KeyTagActions(KmsActionContext context) {
  private static final int MAX_TAGS = 20;

  void addTo(RpcActionRegistrar actions) {
    actions
        .change("TagResource", call -> change(call, parse(call.parameters(), "Tags"), List.of()))
        .required("KeyId", "Tags")
        .unsupported("CertificateId", "SecretName");
    actions
        .change("UntagResource", call -> change(call, Map.of(), tagKeys(call.parameters())))
        .required("KeyId", "TagKeys")
        .unsupported("CertificateId", "SecretName");
    actions.read("ListResourceTags", this::list).required("KeyId");
    new ResourceTagActions(
            "key",
            ResourceType.KEY,
            this::tags,
            tags -> new ResponseFields().list("TagResources", "TagResource", tags))
        .addTo(actions);
  }

  private Map<String, String> tags(RpcCall call, String id) {
    KeyDescription key = context.key(call, id);
    return context.read(state -> KeyAttributes.of(state, key.keyId()).tags());
  }

  private static List<String> tagKeys(RpcParameters parameters) {
    List<String> keys = parameters.jsonList("TagKeys", RpcException.invalid("TagKeys"));
    if (keys.size() > MAX_TAGS) {
      throw RpcException.invalid("TagKeys");
    }
    return keys;
  }

  static Map<String, String> parse(RpcParameters parameters, String name) {
    Optional<String> text = parameters.text(name);
    Map<String, String> tags = new LinkedHashMap<>();
    if (text.isEmpty()) {
      return tags;
    }
    JsonNode array;
    try {
      array = StrictJson.mapper().readTree(text.get());
    } catch (JsonProcessingException e) {
      throw RpcException.invalid(name);
    }
    if (!array.isArray() || array.size() > MAX_TAGS) {
      throw RpcException.invalid(name);
    }
    for (JsonNode tag : array) {
      if (!tag.path("TagKey").isTextual()
          || !tag.path("TagValue").isTextual()
          || tag.size() != 2
          || tags.put(tag.path("TagKey").textValue(), tag.path("TagValue").textValue()) != null) {
        throw RpcException.invalid(name);
      }
    }
    // Validate early, or CreateKey would create the key and only then fail to set its tags.
    RequestFieldValidator.newTags("Tags", tags);
    return tags;
  }

  private CompletionStage<ResponseFields> change(
      RpcCall call, Map<String, String> tags, List<String> removedKeys) {
    KeyDescription key = context.key(call);
    return call.send(
        new ChangeTags(
            ResourceType.KEY,
            Optional.empty(),
            List.of(key.keyId().value()),
            tags,
            TagRemoval.NAMED,
            removedKeys));
  }

  private ResponseFields list(RpcCall call) {
    String id = call.required("KeyId");
    return new ResponseFields()
        .list(
            "Tags",
            "Tag",
            ResponseFields.pairs(tags(call, id), "TagKey", "TagValue")
                .map(new ResponseFields().put("KeyId", id)::plus));
  }
}
