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
record KeyVersionActions(KmsActionContext services) {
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
    KeyDescription key = services.key(call);
    KmsActionContext.requireEnabled(key);
    if (key.version() >= KeyRotation.MAX_VERSIONS) {
      throw new RpcException(
          400, "Rejected.LimitExceeded", "The key has as many versions as it may have.");
    }
    return services
        .carryOut(
            call, new Command.ChangeKey(key.keyId().value(), KeyAction.ROTATE, Optional.empty()))
        .thenApply(
            operation -> {
              KeyDescription rotated = services.key(call, key.keyId().value());
              return new ResponseFields().put("KeyVersion", fields(rotated, rotated.version()));
            });
  }

  private ResponseFields describe(RpcCall call) {
    KeyDescription key = services.key(call);
    String wanted = call.required("KeyVersionId");
    int version =
        IntStream.rangeClosed(1, key.version())
            .filter(number -> KeyResponseMapper.version(key, number).equals(wanted))
            .findFirst()
            .orElseThrow(
                () ->
                    new RpcException(
                        404,
                        "Forbidden.KeyVersionNotFound",
                        "The specified KeyVersion is not found."));
    return new ResponseFields().put("KeyVersion", fields(key, version));
  }

  private ResponseFields list(RpcCall call) {
    KeyDescription key = services.key(call);
    List<Integer> all = IntStream.rangeClosed(1, key.version()).boxed().toList();
    return Paging.byNumber(call.parameters(), all)
        .list("KeyVersions", "KeyVersion", version -> fields(key, version));
  }

  private CompletionStage<ResponseFields> updatePolicy(RpcCall call) {
    KeyDescription key = services.key(call);
    Optional<Long> interval = RotationInterval.of(call.parameters(), "EnableAutomaticRotation");
    KmsActionContext.requireEnabled(key);
    return services
        .carryOut(call, new Command.SetKeyRotation(key.keyId().value(), interval))
        .thenCompose(operation -> RotationInterval.keepText(services, call, key.keyId().value()))
        .thenApply(keyId -> new ResponseFields());
  }

  private static ResponseFields fields(KeyDescription key, int version) {
    return new ResponseFields()
        .put("KeyId", key.keyId().value())
        .put("KeyVersionId", KeyResponseMapper.version(key, version))
        .put("CreationDate", KeyResponseMapper.madeAt(key, version));
  }
}
