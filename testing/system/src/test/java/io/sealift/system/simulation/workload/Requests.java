package io.sealift.system.simulation.workload;

import io.sealift.client.RestFailure;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.protocol.api.ApiRoute;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Sends the users' requests, and checks that the head office loses none that it has accepted. */
final class Requests implements Feature {
  private final World world;

  /** Requests that have no answer, so that they may still take effect at any time. */
  private final List<Request> unanswered = new ArrayList<>();

  private final Map<String, Request> accepted = new TreeMap<>();

  /**
   * A user's command.
   *
   * @param subject a later request with the same subject may undo this one
   * @param effect holds from the answer until then
   */
  record Request(String command, String subject, Predicate<ClusterState> effect) {}

  Requests(World world) {
    this.world = world;
    world
        .operator()
        .beforeUnpin(
            version -> accepted.remove("pin of " + version.substring(version.indexOf('/') + 1)));
  }

  /** Sends a request whose effect need not last. */
  <Q, A> Optional<A> send(String command, ApiRoute<Q, A> route, Q body)
      throws InterruptedException {
    return send(new Request(command, command, state -> true), route, body);
  }

  /** Returns the answer; empty if the request was refused, or has no answer. */
  <Q, A> Optional<A> send(Request request, ApiRoute<Q, A> route, Q body)
      throws InterruptedException {
    world.simulation().note(request.command());
    Optional<Request> earlier = Optional.ofNullable(accepted.remove(request.subject()));
    unanswered.add(request);
    try {
      A answer = world.cluster().office().call(route, body);
      unanswered.remove(request);
      if (unanswered.stream().noneMatch(other -> other.subject().equals(request.subject()))) {
        accepted.put(request.subject(), request);
        check();
      }
      return Optional.of(answer);
    } catch (RestFailure e) {
      world.simulation().note("refused: " + e.getMessage());
      unanswered.remove(request);
      earlier.ifPresent(kept -> accepted.put(kept.subject(), kept));
    } catch (IOException e) {
      world.simulation().note("no answer: " + e.getMessage());
    }
    return Optional.empty();
  }

  /** Whether this command can be the cause of the transaction that is being checked. */
  boolean isUnanswered(String command) {
    return unanswered.stream().anyMatch(request -> request.command().equals(command));
  }

  @Override
  public void check() {
    for (Request request : accepted.values()) {
      if (!request.effect().test(world.state())) {
        throw new AssertionError("an accepted request is lost: " + request.command());
      }
    }
  }

  @Override
  public void stateWasRestored() {
    accepted.clear();
  }
}
