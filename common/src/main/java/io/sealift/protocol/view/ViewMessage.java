package io.sealift.protocol.view;

import io.sealift.model.AccountId;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.message.SignedRevocations;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A part of a region's view. The view is split into pages, so that a change sends little over a
 * slow link. After the pages comes a {@link ViewHead}, which lists the pages that form the view. No
 * record is ever removed, so a site that was away for months misses no deletion.
 */
public sealed interface ViewMessage extends SiteMessage {
  /**
   * The number of pages (Kafka records) into which a region's view is split. With 50,000 images in
   * a region, a page has about 400 KiB.
   */
  int PAGE_COUNT = AgentMessage.ViewApplied.PAGE_COUNT;

  /**
   * One of the 256 partitions of a region's view, with some of its access keys, keys and images. An
   * object's id decides which partition holds it.
   *
   * @param number from 0 to 255
   * @param id changes with the content
   * @param keys the region's keys that are not destroyed
   * @param revocations absent if the page has none
   * @param vacantNames absent if the page has none
   */
  record ViewPage(
      int number,
      String id,
      List<HostAccessKey> accessKeys,
      List<KeyJson> keys,
      List<ImageWithReaders> images,
      Optional<List<SignedRevocations>> revocations,
      Optional<List<VacantNameWithReaders>> vacantNames)
      implements ViewMessage {
    /** Creates a page without revocations and vacant names. */
    public ViewPage(
        int number,
        String id,
        List<HostAccessKey> accessKeys,
        List<KeyJson> keys,
        List<ImageWithReaders> images) {
      this(number, id, accessKeys, keys, images, Optional.empty(), Optional.empty());
    }

    @Override
    public String key() {
      return key(number);
    }

    public static String key(int number) {
      return "page/" + number;
    }
  }

  /**
   * A signed description of an image, and the accounts that get it. The owner gets a more detailed
   * description than the accounts with which the image is shared.
   */
  record ImageWithReaders(List<AccountId> readers, SignedImage image) {}

  /**
   * The signed decisions about a name without an offered version, and the accounts that get them.
   */
  record VacantNameWithReaders(
      AccountId owner, String name, List<AccountId> readers, SignedVacantName signed) {}

  /**
   * The table of contents of a view. It commits the view by mapping each page number to the id of
   * the {@link ViewPage} that belongs there. Unlisted pages are empty.
   *
   * @param state the journal position at which the view was built
   * @param earlier the earlier periods of engine ownership that led to that state, the oldest first
   * @param id changes with the pages and the settings, but not with {@code state}
   * @param maxOfflineSeconds how long the site serves without a coordinator; absent for no limit
   */
  record ViewHead(
      SignedJournalPosition state,
      List<JournalHistory.Term> earlier,
      String id,
      Map<Integer, String> pages,
      Optional<Long> maxOfflineSeconds)
      implements ViewMessage {
    public static final String KEY = "head";

    @Override
    public String key() {
      return KEY;
    }

    /**
     * Whether this view lacks decisions that the other view has. That happens if it comes from a
     * replaced coordinator, or from a head office that has lost part of its journal.
     */
    public boolean isOlderThan(ViewHead other) {
      return new JournalHistory(state.position(), earlier).lacks(other.state.position());
    }
  }
}
