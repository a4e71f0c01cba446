package io.sealift.system.simulation.request;

import io.sealift.coordinator.command.Command;
import io.sealift.system.simulation.model.Seeds;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * No latest version changes, no last copy goes and no right returns, unless a request has listed it
 * or a rule has done it. A new type of command fails this test until {@link RandomRequests} sends
 * it.
 */
class EveryRequestTest {
  private static final int MAX_EXTRA_SEEDS = 100;

  @Test
  @Tag("gate")
  void whatHostsBootChangesOnlyByAListedConsequenceOrByARule() {
    run(5);
  }

  @Test
  @Tag("measurement")
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void manySeedsFindNoUnlistedConsequence() {
    run(2_000);
  }

  private static void run(long seeds) {
    Set<Object> missing = new HashSet<>(EnumSet.allOf(ConsequenceOracle.Seen.class));
    commandTypes(Command.class).forEach(missing::add);
    Seeds.run(
        0, seeds, MAX_EXTRA_SEEDS, seed -> missing.removeAll(new RequestRun(seed).run()), missing);
  }

  private static Stream<Class<?>> commandTypes(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(EveryRequestTest::commandTypes)
        : Stream.of(type);
  }
}
