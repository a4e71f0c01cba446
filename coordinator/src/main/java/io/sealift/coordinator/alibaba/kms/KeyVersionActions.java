package io.sealift.coordinator.alibaba.kms;

import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.command.Command;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Creates and lists versions of keys. The newest version encrypts, and every version can decrypt.
 */
record KeyVersionActions(KmsActionContext context) {
  void addTo(RpcActionRegistrar actions) {
    actions.change("CreateKeyVersion", this::create).required("KeyId");
    actions.read("DescribeKeyVersion", this::describe).required("KeyId", "KeyVersionId");
    actions
        .read("ListKeyVersions", this::list)
        .required("KeyId")
        .honoured("PageNumber", "PageSize");
    actions
        .change("UpdateRotationPolicy", this::updatePolicy)
        .required("KeyId", "EnableAutomaticRotation")
        .honoured("RotationInterval");
  }

  private CompletionStage<ResponseFields> create(RpcCall call) {
    KeyDescription key = context.key(call);
    KmsActionContext.requireEnabled(key);
    if (key.version() >= KeyRotation.MAX_VERSIONS) {
      throw new RpcException(
          400, "Rejected.LimitExceeded", "The key has as many versions as it may have.");
    }
    return context
        .executeOperation(
            call, new Command.ChangeKey(key.keyId().value(), KeyAction.ROTATE, Optional.empty()))
        .thenApply(operation -> {
          KeyDescription rotated = context.key(call, key.keyId().value());
          return new ResponseFields().put("KeyVersion", versionFields(rotated, rotated.version()));
        });
  }

  private ResponseFields describe(RpcCall call) {
    KeyDescription key = context.key(call);
    String versionId = call.required("KeyVersionId");
    int version =
        IntStream.rangeClosed(1, key.version())
            .filter(number -> KeyResponseMapper.versionId(key, number).equals(versionId))
            .findFirst()
            .orElseThrow(() ->
                new RpcException(
                    404, "Forbidden.KeyVersionNotFound", "The specified KeyVersion is not found."));
    return new ResponseFields().put("KeyVersion", versionFields(key, version));
  }

  private ResponseFields list(RpcCall call) {
    KeyDescription key = context.key(call);
    List<Integer> versions = IntStream.rangeClosed(1, key.version()).boxed().toList();
    return Paging.byNumber(call.parameters(), versions)
        .list("KeyVersions", "KeyVersion", version -> versionFields(key, version));
  }

  private CompletionStage<ResponseFields> updatePolicy(RpcCall call) {
    KeyDescription key = context.key(call);
    Optional<Long> interval = RotationInterval.of(call.parameters(), "EnableAutomaticRotation");
    KmsActionContext.requireEnabled(key);
    return context
        .executeOperation(call, new Command.SetKeyRotation(key.keyId().value(), interval))
        .thenCompose(operation -> RotationInterval.saveSpelling(context, call, key.keyId().value()))
        .thenApply(keyId -> new ResponseFields());
  }

  private static ResponseFields versionFields(KeyDescription key, int version) {
    return new ResponseFields()
        .put("KeyId", key.keyId().value())
        .put("KeyVersionId", KeyResponseMapper.versionId(key, version))
        .put("CreationDate", KeyResponseMapper.versionCreatedAt(key, version));
  }
}
