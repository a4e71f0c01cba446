package io.sealift.coordinator.problem;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Groups findings under their root causes, so that one cause shows as one problem. Each finding
 * declares its possible causes with {@link ProblemFinding#causedBy}. It is listed under them only
 * if they explain it completely, so an offline site never hides a second reason.
 */
final class RootCauseAnalysis {
  /** Matches no finding. It marks a part of a problem that no other finding can explain. */
  static final Predicate<ProblemFinding> NONE = any -> false;

  private RootCauseAnalysis() {}

  /**
   * Matches the findings with these codes, in any region. {@code NO_AGENT} also matches a site with
   * another protocol, because that site counts as offline.
   */
  static Predicate<ProblemFinding> any(ProblemCode... codes) {
    List<ProblemCode> wanted = List.of(codes);
    return finding ->
        wanted.contains(finding.code)
            || (wanted.contains(ProblemCode.NO_AGENT) && finding.hasOtherProtocol());
  }

  static Predicate<ProblemFinding> in(RegionId region, ProblemCode... codes) {
    return any(codes).and(finding -> finding.isIn(region));
  }

  /** Matches the findings that prevent a region from sending and receiving images. */
  static Predicate<ProblemFinding> outageOf(RegionId region) {
    return in(
        region,
        ProblemCode.NO_AGENT,
        ProblemCode.STORE_MISSING,
        ProblemCode.STORE_UNAVAILABLE,
        ProblemCode.KEYS_UNAVAILABLE,
        ProblemCode.KEY_RING_MISSING);
  }

  /**
   * Groups the findings into one problem per root cause, which lists the findings that it causes.
   *
   * @param visible the findings that the caller may see. They are filtered before grouping, so that
   *     none disappears under a cause that the caller may not see
   * @param pending the findings that are no problems yet. They appear only below another cause
   */
  static List<Problem> groupByRootCause(
      List<ProblemFinding> visible, Set<ProblemFinding> pending, CallerIdentity caller) {
    Map<ProblemFinding, List<ProblemFinding>> byCause = new HashMap<>();
    for (ProblemFinding finding : visible) {
      for (ProblemFinding root : roots(finding, visible, pending)) {
        List<ProblemFinding> consequences = byCause.computeIfAbsent(root, any -> new ArrayList<>());
        if (!root.equals(finding)) {
          consequences.add(finding);
        }
      }
    }
    return visible.stream()
        .filter(root -> byCause.containsKey(root) && !pending.contains(root))
        .map(root -> root.seenBy(caller, byCause.getOrDefault(root, List.of())))
        .toList();
  }

  /**
   * Returns the root causes of a finding. Visited findings are removed from the candidates, so the
   * recursion cannot loop.
   */
  static Set<ProblemFinding> roots(
      ProblemFinding finding, List<ProblemFinding> candidates, Set<ProblemFinding> pending) {
    Set<ProblemFinding> roots = new HashSet<>();
    for (Predicate<ProblemFinding> causeMatcher : finding.causeMatchers()) {
      List<ProblemFinding> others =
          candidates.stream().filter(other -> !other.equals(finding)).toList();
      Optional<ProblemFinding> cause = others.stream().filter(causeMatcher).findFirst();
      if (cause.isEmpty()) {
        return Set.of(finding);
      }
      roots.addAll(roots(cause.get(), others, pending));
    }
    // A problem must not vanish below causes that are not shown yet.
    return pending.containsAll(roots) ? Set.of(finding) : roots;
  }
}
