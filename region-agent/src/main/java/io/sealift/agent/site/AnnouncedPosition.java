package io.sealift.agent.site;

import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.protocol.view.SiteMessage.PositionReached;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The newest journal position that a site has seen while a restore kept its view from changing.
 *
 * @param skipsJournal whether a journal between the view's and this one has come and gone. The site
 *     may lack some of that journal's revocations
 * @param skippedRevocations those that such journals have announced
 */
record AnnouncedPosition(
    PositionReached last, boolean skipsJournal, List<SignedRevocations> skippedRevocations) {
  /**
   * Returns the position to keep after a message has arrived. The known one stays if the message's
   * journal lacks it, because it then proves that the head office has lost decisions.
   */
  static AnnouncedPosition after(Optional<AnnouncedPosition> previous, PositionReached message) {
    if (previous.isEmpty()) {
      return new AnnouncedPosition(message, false, List.of());
    }
    AnnouncedPosition known = previous.get();
    if (message.history().lacks(known.position())) {
      return known;
    }
    return known.position().journal() == message.state().position().journal()
        ? new AnnouncedPosition(message, known.skipsJournal, known.skippedRevocations)
        : new AnnouncedPosition(message, true, known.revocations());
  }

  /** Returns all revocations that were announced since the site got its view. */
  List<SignedRevocations> revocations() {
    return Stream.concat(skippedRevocations.stream(), last.revocations().stream()).toList();
  }

  /** Whether this position says more than a view, because the view's journal has not reached it. */
  boolean isAheadOf(ViewHead view) {
    return new JournalHistory(view.state().position(), view.earlier()).lacks(position());
  }

  private JournalPosition position() {
    return last.state().position();
  }
}
