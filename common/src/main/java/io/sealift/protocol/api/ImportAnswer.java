package io.sealift.protocol.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * The coordinator's decision about an import. A later Sealift release may add outcomes, so clients
 * should act on the fields: upload if {@code transfer} is present, otherwise follow {@code jobId}.
 * Below, <em>check</em> means a dry run of the import.
 *
 * @param version absent with {@code DISKS_NEEDED}, and in a check that finds a new version
 * @param imageId the version's image in the import's region; absent with {@code DISKS_NEEDED}, and
 *     in a check
 * @param jobId the job to upload to, or the copy to follow; absent if there is nothing to do, and
 *     in a check
 * @param transfer how to send the blocks: {@code auto}, {@code plain}, {@code compact} or {@code
 *     full}; absent if there is nothing to upload
 * @param notices lines for people, about a decision that may surprise them
 * @param unfinished the other imports of this name that have not ended in this region, the newest
 *     first
 * @param toSign the data that a publisher must sign; only in a check, and only if the disks are
 *     known
 * @param sharedPercent roughly how much of the first disk's data the version before has, 0 to 100;
 *     only for a new version's job, and a known kind of disk
 * @param allowedDefects the defects of the version before, which the next one may have too; only in
 *     a check
 * @param olderVersion the older version that has the same build; only with {@code OLDER_VERSION}
 *     and {@code NEW_VERSION}
 */
@RecordBuilder
@JsonIgnoreProperties("comparesDisks") // The journals of 0.2.0 and 0.3.0 allow this field.
public record ImportAnswer(
    Outcome outcome,
    String name,
    Optional<Integer> version,
    Optional<ImageId> imageId,
    Optional<CopyJobId> jobId,
    Optional<String> transfer,
    List<String> notices,
    List<UnfinishedImport> unfinished,
    Optional<ToSign> toSign,
    Optional<Integer> sharedPercent,
    Optional<List<DiskLayout.DiskDefect>> allowedDefects,
    Optional<Integer> olderVersion)
    implements ImportAnswerBuilder.With {

  public ImportAnswer {
    notices = List.copyOf(notices);

    unfinished = List.copyOf(unfinished);
  }

  /** The coordinator's decision about an import, which tells the client what to do next. */
  public enum Outcome {
    /** The disks become a new version. Upload them. */
    NEW_VERSION,
    /** An import of these disks is unfinished. Upload the segments that it lacks. */
    CONTINUES,
    /**
     * The version exists, but only in other regions. The client uploads the disks, which saves a
     * copy between regions.
     */
    FILLS,
    /** The region has this version. Nothing is to be done. */
    UP_TO_DATE,
    /** A copy job transfers this version from another region. The client should follow that job. */
    COPIES,
    /**
     * The request has no disk digests, and the coordinator does not recognize the file. The client
     * must hash the file's disks, and repeat the request with their digests.
     */
    DISKS_NEEDED,

    /**
     * The file comes from a URL, and equals an older version. Nothing is created. {@code version}
     * and {@code imageId} are those of the name's current version, whose image may be in another
     * region.
     */
    OLDER_VERSION
  }

  /**
   * The data that a publisher must sign: the owner, number and build of the version that the import
   * would produce now.
   *
   * @param build with the boot facts that the version has or inherits
   * @param signers the fingerprints of the keys that have signed it already
   */
  public record ToSign(AccountId owner, int version, Build build, List<String> signers) {}

  /** An import that is still running, or that was abandoned by its client. */
  public record UnfinishedImport(int version, CopyJobId jobId) {}
}
