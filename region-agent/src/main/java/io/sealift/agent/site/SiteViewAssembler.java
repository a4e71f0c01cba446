package io.sealift.agent.site;

import io.sealift.model.release.NewerReleaseException;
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

  private final Map<Integer, IndexedViewPage> received = new HashMap<>();
  private Optional<ViewHead> waiting = Optional.empty();
  private Optional<SiteView> view = Optional.empty();
  private Optional<AnnouncedPosition> announced = Optional.empty();

  /**
   * The parts of the view (head or pages) that only a newer Sealift release can parse: the parse
   * error, by Kafka record key.
   */
  private final Map<String, NewerReleaseException> unusable = new HashMap<>();

  void addNewer(String key, NewerReleaseException why) {
    unusable.put(key, why);
  }

  /** Returns the error if a part of the newest view can only be read by a newer release. */
  Optional<NewerReleaseException> newer() {
    Stream<String> pages =
        waiting.stream().flatMap(head -> head.pages().keySet().stream()).map(ViewPage::key);
    return Stream.concat(Stream.of(ViewHead.KEY), pages)
        .flatMap(key -> Stream.ofNullable(unusable.get(key)))
        .findFirst();
  }

  void add(ViewMessage message) {
    unusable.remove(message.key());
    if (message instanceof ViewPage page) {
      received.put(
          page.number(),
          known(page.number(), page.id())
              .filter(own -> own.page().equals(page))
              .orElseGet(() -> IndexedViewPage.of(page)));
    } else if (message instanceof ViewHead head) {
      waiting = Optional.of(head);
    } else if (message instanceof ViewMessage.PositionReached reached) {
      announced = Optional.of(AnnouncedPosition.after(announced(), reached));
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
    return waiting.filter(head -> view.filter(own -> head.isOlderThan(own.head())).isEmpty());
  }

  /**
   * Returns the numbers of the pages that the last received head still needs, in ascending order.
   */
  List<Integer> missingPages() {
    return applicableHead().stream()
        .flatMap(head -> head.pages().entrySet().stream())
        .filter(page -> known(page.getKey(), page.getValue()).isEmpty())
        .map(Map.Entry::getKey)
        .filter(number -> number >= 0 && number < ViewMessage.PAGES)
        .sorted()
        .toList();
  }

  private void apply(ViewHead head) {
    Map<Integer, IndexedViewPage> pages = new HashMap<>();
    head.pages()
        .forEach((number, id) -> known(number, id).ifPresent(page -> pages.put(number, page)));
    if (pages.size() == head.pages().size()) {
      view = Optional.of(new SiteView(head, pages));
      waiting = Optional.empty();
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
    announced = announced.or(() -> Optional.of(saved));
  }

  /** Returns the position of a restored journal, until a view from that journal replaces it. */
  Optional<AnnouncedPosition> announced() {
    return announced.filter(position -> view.isEmpty() || position.isAheadOf(view.get().head()));
  }

  Optional<SiteView> view() {
    return view;
  }

  private Optional<IndexedViewPage> known(int number, String id) {
    return Stream.concat(
            Stream.ofNullable(received.get(number)),
            view.map(own -> own.pages().get(number)).stream())
        .filter(each -> each.page().id().equals(id))
        .findFirst();
  }
}
