package io.sealift.agent.site;

import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Assembles complete views from Kafka messages: {@link ViewPage}s with the content, and a {@link
 * ViewHead} that lists the pages. Not thread-safe.
 */
final class SiteViewAssembler {

  private final Map<Integer, IndexedViewPage> receivedPages = new HashMap<>();
  private Optional<ViewHead> pendingHead = Optional.empty();
  private Optional<SiteView> view = Optional.empty();
  private Optional<AnnouncedPosition> announcedPosition = Optional.empty();

  void add(SiteMessage message) {
    switch (message) {
      case ViewPage page ->
          receivedPages.put(
              page.number(),
              findPage(page.number(), page.id())
                  .filter(existing -> existing.page().equals(page))
                  .orElseGet(() -> IndexedViewPage.of(page)));
      case ViewHead head -> pendingHead = Optional.of(head);
      case SiteMessage.PositionReached reached ->
          announcedPosition = Optional.of(AnnouncedPosition.after(announcedPosition(), reached));
      // The listener's observer handles these.
      case SiteMessage.ClaimAnswered _,
          SiteMessage.PeerList _,
          SiteMessage.PeerAddresses _,
          SiteMessage.RollCall _,
          SiteMessage.DiagnosisWanted _,
          SiteMessage.BackupWanted _,
          SiteMessage.BackupPiece _,
          SiteMessage.TunnelWanted _ -> {}
    }
  }

  /**
   * Builds the view that the last received {@link ViewHead} describes, unless a page is missing or
   * the current view is newer. Returns the newest complete view.
   */
  Optional<SiteView> assemble() {
    applicableHead().ifPresent(this::apply);
    return view;
  }

  private Optional<ViewHead> applicableHead() {
    return pendingHead.filter(
        head -> view.filter(currentView -> head.isOlderThan(currentView.head())).isEmpty());
  }

  /**
   * Returns the numbers of the pages that the last received head still needs, in ascending order.
   */
  List<Integer> missingPages() {
    return applicableHead().stream()
        .flatMap(head -> head.pages().entrySet().stream())
        .filter(page -> findPage(page.getKey(), page.getValue()).isEmpty())
        .map(Map.Entry::getKey)
        .filter(number -> number >= 0 && number < ViewMessage.PAGE_COUNT)
        .sorted()
        .toList();
  }

  private void apply(ViewHead head) {
    Map<Integer, IndexedViewPage> pages = new HashMap<>();
    head.pages()
        .forEach((number, id) -> findPage(number, id).ifPresent(page -> pages.put(number, page)));
    if (pages.size() == head.pages().size()) {
      view = Optional.of(new SiteView(head, pages));
      pendingHead = Optional.empty();
    }
  }

  /**
   * Adopts the view that was saved before the restart as the current one, unless this assembler
   * already has a view.
   */
  void restore(SiteView saved) {
    view = view.or(() -> Optional.of(saved));
  }

  /** Adopts the position that was saved before the restart, unless one has arrived since. */
  void restore(AnnouncedPosition saved) {
    announcedPosition = announcedPosition.or(() -> Optional.of(saved));
  }

  /** Returns the position of a restored journal, until a view from that journal replaces it. */
  Optional<AnnouncedPosition> announcedPosition() {
    return announcedPosition.filter(
        position -> view.isEmpty() || position.isAheadOf(view.get().head()));
  }

  Optional<SiteView> view() {
    return view;
  }

  private Optional<IndexedViewPage> findPage(int number, String id) {
    return Stream.concat(
            Stream.ofNullable(receivedPages.get(number)),
            view.map(currentView -> currentView.pages().get(number)).stream())
        .filter(candidate -> candidate.page().id().equals(id))
        .findFirst();
  }
}
