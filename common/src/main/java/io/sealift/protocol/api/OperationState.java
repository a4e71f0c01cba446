package io.sealift.protocol.api;

/** Progress of the operation. All states except {@code RUNNING} are final. */
public enum OperationState {
  RUNNING,
  SUCCEEDED,
  FAILED,
  CANCELLED
}
