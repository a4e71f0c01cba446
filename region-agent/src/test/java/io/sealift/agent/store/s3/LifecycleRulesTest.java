package io.sealift.agent.store.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;

class LifecycleRulesTest {
  private static boolean deletes(Consumer<LifecycleRule.Builder> change) {
    LifecycleRule.Builder rule =
        LifecycleRule.builder().status(ExpirationStatus.ENABLED).expiration(e -> e.days(30));
    change.accept(rule);
    return LifecycleRules.deletesBelow(rule.build(), "images/north/");
  }

  @Test
  void aRuleForTheBucketTheStoreOrAPartOfItDeletes() {
    assertThat(deletes(rule -> {})).isTrue();
    assertThat(deletes(rule -> rule.filter(f -> f.prefix("images/")))).isTrue();
    assertThat(deletes(rule -> rule.filter(f -> f.prefix("images/north/snapshots")))).isTrue();
  }

  @Test
  void otherRulesDoNot() {
    assertThat(deletes(rule -> rule.filter(f -> f.prefix("logs/")))).isFalse();
    assertThat(deletes(rule -> rule.filter(f -> f.and(a -> a.prefix("logs/"))))).isFalse();
    assertThat(deletes(rule -> rule.filter(f -> f.tag(t -> t.key("a").value("b"))))).isFalse();
    assertThat(deletes(rule -> rule.status(ExpirationStatus.DISABLED))).isFalse();
    assertThat(deletes(rule -> rule.expiration(e -> e.expiredObjectDeleteMarker(true)))).isFalse();
  }
}
