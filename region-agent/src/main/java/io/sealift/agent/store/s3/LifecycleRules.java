package io.sealift.agent.store.s3;

import java.util.Objects;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;

/**
 * Reads a bucket's lifecycle rules. An expiration rule is dangerous, because it first deletes a
 * store's oldest objects: {@code store.json} and the key ring.
 */
final class LifecycleRules {
  private LifecycleRules() {}

  /**
   * Whether this S3 lifecycle rule would expire objects under {@code prefix}. Rules that delete
   * only noncurrent object versions do not count.
   */
  @SuppressWarnings("deprecation") // Older servers give the prefix without a filter.
  static boolean deletesBelow(LifecycleRule rule, String prefix) {
    LifecycleRuleFilter filter =
        Objects.requireNonNullElse(
            rule.filter(), LifecycleRuleFilter.builder().prefix(rule.prefix()).build());
    // A rule that filters by tags is harmless, because Sealift's objects have no tags.
    boolean needsTags = filter.tag() != null || (filter.and() != null && filter.and().hasTags());
    String rulePrefix =
        Objects.toString(filter.and() == null ? filter.prefix() : filter.and().prefix(), "");
    return rule.status() == ExpirationStatus.ENABLED
        && rule.expiration() != null
        && (rule.expiration().days() != null || rule.expiration().date() != null)
        && !needsTags
        && (prefix.startsWith(rulePrefix) || rulePrefix.startsWith(prefix));
  }
}
