package io.sealift.coordinator.alibaba.kms;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand.ChangeTags;
import io.sealift.coordinator.command.CatalogCommand.ProtectKey;
import io.sealift.coordinator.command.CatalogCommand.ResourceType;
import io.sealift.coordinator.command.CatalogCommand.TagRemoval;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Creates, describes and changes keys. The response to a change is sent after the region's agents
 * have made the change.
 */
record KeyActions(KmsActionContext context) {

  void addTo(RpcActionRegistrar actions) {
    actions
        .change("CreateKey", this::create)
        .honoured(
            "Description",
            "KeySpec",
            "KeyUsage",
            "Origin",
            "ProtectionLevel",
            "EnableAutomaticRotation",
            "RotationInterval",
            "Tags")
        .unsupported("DKMSInstanceId", "Policy", "KeyStorageMechanism");
    actions.read("DescribeKey", this::describe).required("KeyId");
    actions.read("ListKeys", this::list).honoured("PageNumber", "PageSize", "Filters");
    actions
        .change("EnableKey", call -> change(call, KeyAction.ENABLE, Optional.empty()))
        .required("KeyId");
    actions
        .change("DisableKey", call -> change(call, KeyAction.DISABLE, Optional.empty()))
        .required("KeyId");
    actions
        .change(
            "ScheduleKeyDeletion",
            call ->
                change(
                    call,
                    KeyAction.SCHEDULE_DELETION,
                    call.parameters().number("PendingWindowInDays", 7, 366)))
        .required("KeyId", "PendingWindowInDays");
    actions
        .change(
            "CancelKeyDeletion", call -> change(call, KeyAction.CANCEL_DELETION, Optional.empty()))
        .required("KeyId");
    actions
        .change("UpdateKeyDescription", this::updateDescription)
        .required("KeyId")
        .honoured("Description");
    actions
        .change("SetDeletionProtection", this::protect)
        .required("EnableDeletionProtection")
        .honoured("KeyId", "ProtectedResourceArn", "DeletionProtectionDescription")
        .unsupported("KmsInstanceId");
  }

  private CompletionStage<ResponseFields> protect(RpcCall call) {
    RpcParameters parameters = call.parameters();
    String id =
        parameters
            .text("ProtectedResourceArn")
            .map(arn -> arn.substring(arn.lastIndexOf('/') + 1))
            .orElseGet(() -> parameters.required("KeyId"));
    KeyDescription key = context.key(call, id);
    boolean enableProtection = parameters.flag("EnableDeletionProtection").orElse(false);
    return call.send(
        new ProtectKey(
            key.keyId().value(),
            enableProtection,
            description(parameters, "DeletionProtectionDescription")));
  }

  private CompletionStage<ResponseFields> create(RpcCall call) {
    RpcParameters parameters = call.parameters();
    parameters.oneOf("KeySpec", unsupported("KeySpec"), KeyResponseMapper.SPEC);
    parameters.oneOf("KeyUsage", unsupported("KeyUsage"), KeyResponseMapper.USAGE);
    parameters.oneOf("Origin", unsupported("Origin"), "Aliyun_KMS");
    parameters.oneOf(
        "ProtectionLevel", unsupported("ProtectionLevel"), KeyResponseMapper.PROTECTION_LEVEL);
    Optional<Long> rotationSeconds = RotationInterval.of(parameters, "EnableAutomaticRotation");
    Optional<String> description = description(parameters, "Description");
    Map<String, String> tags = KeyTagActions.parse(parameters, "Tags");
    RegionId region = context.region(call);
    return context
        .executeOperation(
            call,
            new Command.CreateKey(region.value(), description, rotationSeconds, Optional.empty()))
        .thenApply(KeyActions::keyIdOf)
        .thenCompose(keyId -> applyTags(call, keyId, tags))
        .thenCompose(keyId -> RotationInterval.saveSpelling(context, call, keyId))
        .thenApply(keyId ->
            new ResponseFields().put("KeyMetadata", context.metadata(context.key(call, keyId))));
  }

  private static Optional<String> description(RpcParameters parameters, String name) {
    if (parameters.text(name).orElse("").length() > KeyDescription.MAX_DESCRIPTION_LENGTH) {
      throw RpcException.invalid(name);
    }
    return parameters.text(name);
  }

  private static RpcException unsupported(String name) {
    return new RpcException(
        400,
        "UnsupportedParameter",
        "The value of the parameter \"%s\" is not supported by this service.".formatted(name));
  }

  private static String keyIdOf(Operation operation) {
    return ((Operation.KeyChange) operation.kind()).keyId().value();
  }

  private CompletionStage<String> applyTags(RpcCall call, String keyId, Map<String, String> tags) {
    if (tags.isEmpty()) {
      return completedFuture(keyId);
    }
    return call.send(
        new ChangeTags(
            ResourceType.KEY, Optional.empty(), List.of(keyId), tags, TagRemoval.NAMED, List.of()),
        done -> keyId);
  }

  private CompletionStage<ResponseFields> updateDescription(RpcCall call) {
    KeyDescription key = context.key(call);
    String description = description(call.parameters(), "Description").orElse("");
    KmsActionContext.requireNotPending(key);
    return context
        .executeOperation(call, new Command.DescribeKey(key.keyId().value(), description))
        .thenApply(operation -> new ResponseFields());
  }

  private ResponseFields describe(RpcCall call) {
    KeyDescription key = context.keyOrAlias(call, call.required("KeyId"));
    return new ResponseFields().put("KeyMetadata", context.metadata(key));
  }

  private ResponseFields list(RpcCall call) {
    RegionId region = context.region(call);
    KeyFilter filter = KeyFilter.of(call.parameters());
    List<KeyDescription> keys =
        context.read(state ->
            state.references().keysIn(region).stream()
                .filter(key -> !key.isDestroyed())
                .map(RegionKey::description)
                .filter(key -> key.owner().equals(Optional.of(call.account())))
                .filter(filter::matches)
                .sorted(Comparator.comparing(KeyDescription::keyId))
                .toList());
    return Paging.byNumber(call.parameters(), keys)
        .list(
            "Keys",
            "Key",
            key ->
                new ResponseFields()
                    .put("KeyId", key.keyId().value())
                    .put("KeyArn", KeyResponseMapper.arn(key)));
  }

  private CompletionStage<ResponseFields> change(
      RpcCall call, KeyAction action, Optional<Integer> days) {
    KeyDescription key = context.key(call);
    boolean pending = key.state() == KeyState.PENDING_DELETION;
    if (pending != (action == KeyAction.CANCEL_DELETION)) {
      throw new RpcException(
          409,
          "Rejected.StateModifiedFailed",
          "The state of the key does not allow the operation.");
    }
    // KMS documents that CancelKeyDeletion enables the key, whatever its former state was.
    return context
        .executeOperation(call, new Command.ChangeKey(key.keyId().value(), action, days, pending))
        .thenApply(operation -> new ResponseFields());
  }
}
