package io.sealift.protocol.api;

import java.util.List;

/**
 * The consequences of a changing request. A dry run answers with this object.
 *
 * @param consequences at most 100, and one that counts the rest
 * @param consequencesDigest identifies the whole list; a request that states it in the parameter
 *     {@code consequences} is refused unless it has exactly these consequences
 */
public record ConsequenceList(List<Consequence> consequences, String consequencesDigest) {
  /** The query parameter with which a changing request changes nothing, and returns this list. */
  public static final String DRY_RUN_PARAMETER = "dryRun";

  /** The query parameter with the digest of the consequences that the sender has seen. */
  public static final String DIGEST_PARAMETER = "consequences";

  public ConsequenceList {
    consequences = List.copyOf(consequences);
  }

  /** Returns the subjects of the consequences of one kind. */
  public List<String> subjects(Consequence.Kind kind) {
    return consequences.stream()
        .filter(entry -> entry.kind() == kind)
        .map(Consequence::subject)
        .toList();
  }
}
