package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The versions of one name. Only the owner sees the rule and the shares.
 *
 * @param latest the version that the bare name means outside the pilots; absent if none is released
 * @param versions the newest first
 * @param hosts the account's hosts that follow the name; absent if there are none
 * @param ruleRevision of its rule, for the header {@code If-Match}; only for the owner
 * @param sharesRevision of the shares of the name, its versions and their images; only for the
 *     owner
 */
@RecordBuilder
public record NameJson(
    String name,
    AccountId owner,
    Optional<Integer> latest,
    int versionCount,
    Optional<Rule> rule,
    List<ShareJson> shares,
    List<VersionJson> versions,
    Optional<List<HostReportApi.FollowerJson>> hosts,
    Optional<String> ruleRevision,
    Optional<String> sharesRevision)
    implements NameJsonBuilder.With {

  /**
   * A replication rule.
   *
   * @param allRegions whether it also covers regions that are added later
   * @param keep how many released versions stay; absent if nothing is deleted
   * @param keepIn the regions that keep a different number of versions, with that number
   * @param maxWaitSeconds how long releases wait for an absent region; absent for no limit
   * @param graceSeconds the time from the expiry of a version to its deletion
   * @param manual whether each version needs an approval: by a user, or after releaseAfterSeconds
   * @param transfer {@code plain}, {@code compact} or {@code full}; absent if the cluster's
   *     settings decide
   * @param held whether releases and retention wait for the confirmation of a restore
   * @param trust the trusted publisher keys; a version needs a signature from one of them. Absent
   *     if no signature is required
   * @param excluded the regions that were taken out of a rule for all regions; absent if none
   * @param versionCost absent if all regions delete old versions, or no version is finished
   * @param pilots the regions that use a version before its release; absent if none
   * @param releaseAfterSeconds how long the pilots use a version before their hosts' reports
   *     release it; absent if only a user does
   */
  @RecordBuilder
  public record Rule(
      boolean allRegions,
      List<RuleRegion> regions,
      Optional<Integer> keep,
      Map<String, Integer> keepIn,
      Optional<Long> maxWaitSeconds,
      long graceSeconds,
      boolean manual,
      Optional<String> transfer,
      boolean held,
      Optional<List<TrustedKey>> trust,
      Optional<List<RegionId>> excluded,
      Optional<VersionCost> versionCost,
      Optional<List<RegionId>> pilots,
      Optional<Long> releaseAfterSeconds) {
    public static final long DEFAULT_WAIT_SECONDS = 24 * 3600;
  }

  /**
   * The estimated lasting cost of each further version, under a rule that keeps all versions.
   *
   * @param regionCount how many regions keep all versions
   * @param storedBytes what the newest version added to the store of each of these regions, on
   *     average
   * @param backupBytes in the head office's backup
   * @param memoryBytes in the heap of each coordinator
   * @param upperBound true if the name has only one version, so that {@code storedBytes} is its
   *     whole size; otherwise absent
   */
  public record VersionCost(
      int regionCount,
      long storedBytes,
      long backupBytes,
      long memoryBytes,
      @JsonFlag boolean upperBound) {}

  /**
   * A target region of a replication rule.
   *
   * @param keyId absent for the default key
   * @param optional whether versions are released without waiting for this region
   * @param leftOut whether releases skip this region, because the region or its hub has never
   *     joined or has been absent for too long
   * @param versionsBehind how many released or waiting versions are newer than its newest one
   */
  public record RuleRegion(
      RegionId region,
      Optional<KeyReference> keyId,
      String keyName,
      boolean optional,
      boolean leftOut,
      int versionsBehind) {}

  /**
   * The public SSH key of a publisher that a replication rule trusts to sign versions.
   *
   * @param fingerprint as {@code ssh-keygen -l} prints it
   * @param key the public key, as {@code ssh-ed25519 AAAA...}
   * @param name the comment at the end of the key's {@code .pub} line
   */
  public record TrustedKey(String fingerprint, String key, Optional<String> name) {}

  /**
   * Returns a copy in which {@code mapper} is applied to every suggested command ({@link Remedy})
   * of the versions.
   */
  public NameJson mapRemedies(UnaryOperator<Remedy> mapper) {
    UnaryOperator<VersionJson.VersionCopy> copyMapper =
        copy -> copy.withRemedy(copy.remedy().map(mapper));
    return withVersions(
        versions.stream()
            .map(
                version -> version.withRegions(version.regions().stream().map(copyMapper).toList()))
            .toList());
  }
}
