package io.sealift.coordinator.alibaba.kms;

import io.sealift.api.OperationState;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.Operation;
import io.sealift.copy.CopyJobId;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Lets a region's agents change a key, and waits until they have done it. */
record KeyOperations(KmsServices services) {
  /** Sends the command and returns the operation after it has succeeded. */
  CompletionStage<Operation> carryOut(RpcCall call, Command command) {
    return services
        .commands()
        .send(call, command, CopyJobId::new)
        .thenCompose(id -> services.operations().ended(id).handle(KeyOperations::ended));
  }

  private static Operation ended(@Nullable Operation operation, @Nullable Throwable problem) {
    if (operation == null) {
      throw problem instanceof TimeoutException
          ? new RpcException(
              503, "ServiceUnavailableTemporary", "The region's agents have not answered yet.")
          : new CompletionException(problem);
    }
    if (operation.state() == OperationState.FAILED) {
      throw new RpcException(409, "Rejected.StateModifiedFailed", operation.failure().orElse(""));
    }
    return operation;
  }
}
