package io.sealift.protocol.view;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.operations.backup.RecoveryKeys;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.SignedPosition;
import io.sealift.protocol.message.SignedRevocations;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A part of a region's view, on the compacted topic {@code sealift.views.<region>}. The view is
 * split into pages, so that a change sends little over a slow link. A head names the pages of one
 * view, and follows them. No record is ever removed, so a site that was away for months misses no
 * deletion.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public sealed interface ViewMessage {
  /** The number of pages. With 50,000 images in a region, a page has about 400 KiB. */
  int PAGES = 256;

  String key();

  /**
   * A part of the entries. The id of an entry decides its page.
   *
   * @param number from 0 to 255
   * @param id changes with the content
   * @param keys the region's keys that are not destroyed
   * @param revocations absent if the page has none
   */
  record ViewPage(
      int number,
      String id,
      List<HostAccessKey> accessKeys,
      List<KeyJson> keys,
      List<ImageWithReaders> images,
      Optional<List<SignedRevocations>> revocations)
      implements ViewMessage {
    /** A page without revocations. */
    public ViewPage(
        int number,
        String id,
        List<HostAccessKey> accessKeys,
        List<KeyJson> keys,
        List<ImageWithReaders> images) {
      this(number, id, accessKeys, keys, images, Optional.empty());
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
   * Answers a machine's claim of an agent's id. Only the machine with the last grant may work. It
   * is no part of the view, but only this topic reaches one region alone.
   *
   * @param heldAt the address of the running agent in a refusal; absent in a grant
   */
  record ClaimAnswered(AgentId agentId, String machine, Optional<Endpoint> heldAt)
      implements ViewMessage {
    /**
     * Hashes the agent id into 4,096 record keys, so that a site cannot fill the topic with
     * invented ids. An agent that misses its grant claims again.
     */
    @Override
    public String key() {
      return (heldAt.isEmpty() ? "grant/" : "refusal/") + (agentId.value().hashCode() & 0xfff);
    }
  }

  /** Wakes the region's resting agents. Like a claim's answer, it is no part of the view. */
  record RollCall(Instant at) implements ViewMessage {
    @Override
    public String key() {
      return "roll-call";
    }
  }

  /**
   * Asks the region's agents for their checks and their log. It has only a number, which the
   * answers repeat. So the head office cannot make a site read a file or call an address.
   */
  record DiagnosisWanted(long request) implements ViewMessage {
    @Override
    public String key() {
      return "diagnosis-wanted";
    }
  }

  /** Asks the region's agents for a backup of their key ring. It is no part of the view. */
  record BackupWanted(RecoveryKeys recoveryKeys) implements ViewMessage {
    @Override
    public String key() {
      return "backup-wanted";
    }
  }

  /**
   * A piece of the head office's backup. The next one follows only when the site has reported this
   * one. So no view waits behind a whole backup, and none piles up for an offline site.
   *
   * @param size of the whole backup, in bytes
   * @param data in base64
   */
  record BackupPiece(String backupId, int size, int offset, String data) implements ViewMessage {
    /** The largest backup that a site takes. */
    public static final int MAX_SIZE = 4 << 20;

    public BackupPiece {
      if (!backupId.matches("[0-9a-f]{32}") || offset < 0 || offset >= size || size > MAX_SIZE) {
        throw new IllegalArgumentException("a piece of a backup has a malformed id or size");
      }
      // Validate the base64 here, so that the receiver need not.
      byte[] unused = Base64.getDecoder().decode(data);
    }

    @Override
    public String key() {
      return "backup-piece";
    }
  }

  /** An image as some accounts see it. Its owner sees more than the accounts that share it. */
  record ImageWithReaders(List<AccountId> readers, SignedImage image) {}

  /**
   * Commits a view, which consists of the pages with these ids. All other pages are empty.
   *
   * @param state the state of the journal that the view shows
   * @param earlier as in {@link JournalHistory}
   * @param id changes with the pages and the settings, but not with the position
   * @param maxOfflineSeconds how long the site serves without a coordinator; absent for no limit
   */
  record ViewHead(
      SignedPosition state,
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
     * Whether this head would take a site back, because a replaced coordinator sent it, or a head
     * office that has lost decisions.
     */
    public boolean isOlderThan(ViewHead other) {
      return new JournalHistory(state.position(), earlier).lacks(other.state.position());
    }
  }
}
