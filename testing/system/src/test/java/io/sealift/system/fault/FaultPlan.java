package io.sealift.system.fault;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * The faults of one run, all chosen by the seed.
 *
 * @param separateRoles whether each role is a process, or all are one
 * @param users how many users work at once, from 1 to {@link #ALL_USERS}
 */
record FaultPlan(long seed, boolean separateRoles, int users, List<Step> steps) {
  static final int ALL_USERS = 3;

  private static final int STEPS = 4;
  private static final int USERS_COMMANDS = 16;
  private static final int MAX_PAUSE_MILLIS = 4_000;
  private static final int MAX_HOLD_MILLIS = 5_000;

  /**
   * One fault.
   *
   * @param commands how many of the users' commands are done when it comes
   * @param pause from then on
   * @param hold how long it lasts, beside what goes wrong meanwhile
   * @param seed for the choices that the fault makes
   */
  record Step(
      Fault fault, int commands, Duration pause, Duration hold, List<Step> meanwhile, long seed) {
    @Override
    public String toString() {
      return meanwhile.isEmpty() ? fault.name() : fault + " with " + meanwhile.get(0);
    }
  }

  /** The plan of a seed, of those faults that can be had. */
  static FaultPlan of(long seed, int users, Predicate<Fault> possible) {
    SplittableRandom random = new SplittableRandom(seed);
    boolean separateRoles = random.nextBoolean();
    List<Fault> shuffled = new ArrayList<>(Arrays.stream(Fault.values()).filter(possible).toList());
    Collections.shuffle(shuffled, new Random(random.nextLong()));
    if (possible.test(Fault.KILLED_S3_SERVER)) {
      shuffled.sort(Comparator.comparing(fault -> fault.need() != Fault.Need.SERVERS));
      Collections.shuffle(
          shuffled.subList(0, Math.min(STEPS, shuffled.size())), new Random(random.nextLong()));
    }
    Deque<Fault> faults = new ArrayDeque<>(shuffled);
    List<Step> steps = new ArrayList<>();
    while (steps.size() < STEPS && !faults.isEmpty()) {
      Fault fault = faults.pop();
      // Without power there is nothing else to break. Damaged files cannot be written to a store
      // that fails.
      boolean alone =
          random.nextInt(3) > 0
              || faults.isEmpty()
              || fault == Fault.POWER_CUT
              || faults.element().need() == Fault.Need.WORKING_CLUSTER
              || (fault.failsStores() && faults.element().damagesFiles());
      int commands = USERS_COMMANDS * users / ALL_USERS * steps.size() / STEPS + random.nextInt(2);
      steps.add(
          step(
              fault,
              commands,
              alone ? List.of() : List.of(step(faults.pop(), 0, List.of(), random)),
              random));
    }
    return new FaultPlan(seed, separateRoles, users, steps);
  }

  private static Step step(
      Fault fault, int commands, List<Step> meanwhile, SplittableRandom random) {
    return new Step(
        fault,
        commands,
        Duration.ofMillis(random.nextInt(MAX_PAUSE_MILLIS)),
        // Longer than the retries of a single call.
        Duration.ofMillis(random.nextInt(MAX_HOLD_MILLIS))
            .plusSeconds(fault.need() == Fault.Need.SERVERS ? 8 : 0),
        meanwhile,
        random.nextLong());
  }
}
