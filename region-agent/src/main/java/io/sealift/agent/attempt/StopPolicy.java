package io.sealift.agent.attempt;

/** Decides which directives end an attempt. If the agent itself stops, every attempt ends. */
public enum StopPolicy {
  /** Both cancelling and pausing the target end the attempt. For attempts that transfer data. */
  CANCEL_OR_PAUSE,
  /**
   * Cancelling the target ends the attempt, but pausing does not. For attempts that have no data
   * left to transfer.
   */
  CANCEL,
  /**
   * Neither a cancel nor a pause ends the attempt, for example because it cleans up after a
   * cancelled target.
   */
  NEVER
}
