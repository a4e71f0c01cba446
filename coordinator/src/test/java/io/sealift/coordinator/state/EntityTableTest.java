package io.sealift.coordinator.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EntityTableTest {
  private static final List<String> KINDS =
      List.of(Image.KIND, ExtendedImageAttributes.KIND, TargetCopy.KIND);

  /** The last three have the same hash code. */
  private static final List<String> ENDS = List.of("north", "south", "AaAa", "AaBB", "BBBB");

  static LongStream seeds() {
    return LongStream.range(0, 10);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void itAnswersLikeOneTreeBeforeAndAfterTheFirstReadInOrder(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    EntityTable table = new EntityTable();
    TreeMap<String, Entity> tree = new TreeMap<>();
    for (int step = 0; step < 3_000; step++) {
      String prefix = KINDS.get(random.nextInt(KINDS.size())) + random.nextInt(20) + "/";
      String key = prefix + ENDS.get(random.nextInt(ENDS.size()));
      Entity entity = new Quota(new AccountId("acme"), new RegionId("north"), step);
      int choice = random.nextInt(100);
      if (choice == 0 && step > 2_000) {
        assertThat(table.byPrefix(prefix))
            .containsExactlyEntriesOf(tree.subMap(prefix, prefix + "~"));
      } else if (choice < 40) {
        assertThat(table.put(key, null)).isSameAs(tree.remove(key));
      } else {
        assertThat(table.put(key, entity)).isSameAs(tree.put(key, entity));
      }
      assertThat(table.get(key)).isSameAs(tree.get(key));
      assertThat(table.size()).isEqualTo(tree.size());
    }
    assertThat(table.copy()).containsExactlyEntriesOf(tree);
  }
}
