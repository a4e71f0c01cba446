package io.sealift.coordinator.alibaba.rpc;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Handles the requests for one action.
 *
 * @param run returns the fields of the response, without the request id. Throws {@link
 *     RpcException} to refuse the request
 */
public record RpcAction(ActionSpec spec, Function<RpcCall, CompletionStage<Fields>> run) {}
