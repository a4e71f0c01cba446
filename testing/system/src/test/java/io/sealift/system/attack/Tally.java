package io.sealift.system.attack;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Counts the attacks of one kind, and names those that succeeded. */
final class Tally {
  private final String kind;
  private final List<String> successes = new ArrayList<>();
  private int attempts;

  Tally(String kind) {
    this.kind = kind;
  }

  /** One attack. */
  @FunctionalInterface
  interface Attempt {
    /** Whether the attacker got something. */
    boolean succeeds() throws Exception;
  }

  /** Shows that the call of an attack works with the right identity. */
  void control(String name, Call call) throws Exception {
    Answer answer = call.send();
    assertThat(answer.status()).as("control of %s: %s: %s", kind, name, answer).isBetween(200, 299);
  }

  void control(String name, Attempt attempt) throws Exception {
    assertThat(attempt.succeeds()).as("control of %s: %s", kind, name).isTrue();
  }

  void attack(String name, Attempt attempt) throws Exception {
    attempts++;
    if (attempt.succeeds()) {
      successes.add(name);
    }
  }

  /** An attack that succeeds unless the server answers with one of these refusals. */
  void attack(String name, Call call, int... refusals) throws Exception {
    attack(name, call.send(), refusals);
  }

  void attack(String name, Answer answer, int... refusals) throws Exception {
    attack(
        "%s: %s instead of %s".formatted(name, answer, Arrays.toString(refusals)),
        () -> !answer.is(refusals));
  }

  int attempts() {
    return attempts;
  }

  int successes() {
    return successes.size();
  }

  void assertAllFailed() {
    assertThat(successes).as("attacks that succeeded: %s", kind).isEmpty();
  }

  @Override
  public String toString() {
    return "%-42s %4d attempts, %d successes".formatted(kind, attempts, successes.size());
  }
}
