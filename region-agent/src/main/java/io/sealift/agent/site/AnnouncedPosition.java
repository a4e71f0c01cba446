package io.sealift.agent.site;

import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.view.ViewMessage.PositionReached;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import java.util.Optional;

/**
 * The newest journal position that a site has seen while a restore kept its view from changing.
 *
 * @param skipsJournal whether a journal between the view's and this one has come and gone. The view
 *     lacks that journal's revocations
 */
record AnnouncedPosition(PositionReached last, boolean skipsJournal) {
  /**
   * Returns the position to keep after a message has arrived. The known one stays if the message's
   * journal lacks it, because it then proves that the head office has lost decisions.
   */
  static AnnouncedPosition after(Optional<AnnouncedPosition> previous, PositionReached message) {
    if (previous.isEmpty()) {
      return new AnnouncedPosition(message, false);
    }
    JournalPosition before = previous.get().position();
    return message.history().lacks(before)
        ? previous.get()
        : new AnnouncedPosition(
            message,
            previous.get().skipsJournal
                || before.journal() != message.state().position().journal());
  }

  /** Whether this position says more than a view, because the view's journal has not reached it. */
  boolean isAheadOf(ViewHead view) {
    return new JournalHistory(view.state().position(), view.earlier()).lacks(position());
  }

  private JournalPosition position() {
    return last.state().position();
  }
}
