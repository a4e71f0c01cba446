package io.sealift.agent.attempt;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage;

/**
 * Stops the tasks and uploads that a journal issued before it was restored. Otherwise an old task
 * could delete or finish a snapshot after the restored journal has listed the store. Thread-safe.
 *
 * <p>The epoch comes from the topic of the site's view, which an agent reads to its end before it
 * takes tasks. So the epoch need not be saved: if Kafka loses that topic, it loses the tasks too.
 */
public final class EpochFence {
  private volatile long epoch;

  /**
   * Takes the epoch from a message that has a journal position, and ignores other messages. The
   * last message counts even if its epoch is lower, so that no wrong clock can stop a site for
   * good.
   */
  public void onSiteMessage(SiteMessage message) {
    if (message instanceof ViewMessage.ViewHead head) {
      epoch = head.state().position().journal();
    } else if (message instanceof SiteMessage.PositionReached reached) {
      epoch = reached.state().position().journal();
    }
  }

  /** Returns the present epoch, or 0 before the first message. */
  public long epoch() {
    return epoch;
  }

  /**
   * Checks that a task is not from an earlier journal.
   *
   * @throws FailureException with {@code AGENT_STOPPING}, which is no failure of the task. If the
   *     present journal still has the task, it publishes it again with its own epoch
   */
  void requireCurrent(TaskHeader header) throws FailureException {
    if (header.isBefore(epoch)) {
      throw new FailureException(
          FailureCode.AGENT_STOPPING, "the head office was restored after it issued this work");
    }
  }
}
