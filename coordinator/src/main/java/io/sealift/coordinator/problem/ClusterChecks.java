package io.sealift.coordinator.problem;

import io.sealift.coordinator.access.LeftoverRights;
import io.sealift.coordinator.certificate.CertificateInUse;
import io.sealift.coordinator.certificate.CertificateInUse.Holder;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.progress.LinkProbeResults;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.RegionReader;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.protocol.api.CertificateJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.security.tls.CertificateExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the problems of links, restores, certificates and clocks. Only administrators see them,
 * except for links that block a user's copy.
 */
final class ClusterChecks {
  private static final String CLUSTER = "cluster";

  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

  private ClusterChecks() {}

  static void checkClocks(
      ClusterState state,
      LiveAgents agents,
      Instant now,
      Instant monotonicNow,
      List<ProblemFinding> findings) {
    Duration jump = ClockReading.of(state).map(ClockReading::jump).orElse(Duration.ZERO);
    // True if the clock jumped while this process ran. Otherwise a forward jump of less than a day
    // is not reported, because it could just be the time for which the cluster was down.
    boolean jumpedWhileRunning = isLarge(Duration.between(monotonicNow, now));
    if (isLarge(jump) && (jumpedWhileRunning || jump.isNegative() || jump.toDays() > 0)) {

      findings.add(
          new ProblemFinding(
                  ProblemCode.CLOCK_JUMPED, CLUSTER, "The coordinator's clock is in doubt")
              .detail(
                  ("The coordinator's clock is %s the time that the cluster has counted. Correct it"
                       + " if it is wrong. After a correction or a long stop, this warning ends by"
                       + " itself.")
                      .formatted(describeSkew(jump)))
              .warning());
    }
    for (RegionId region : state.regions()) {
      for (var registration : agents.of(region)) {
        Duration skew = Duration.between(registration.at(), registration.agent().at());
        if (isLarge(skew) && agents.isAlive(registration.agent().qualifiedId(), now)) {
          String message =
              "The clock of agent %s in region %s is %s the coordinator's. Correct the wrong one."
                  .formatted(registration.agent().agentId(), region, describeSkew(skew));
          findings.add(
              new ProblemFinding(
                      ProblemCode.CLOCK_WRONG, region, "The clock of %s differs".formatted(region))
                  .detail(message)
                  .in(region)
                  // Blame the agent's clock skew on a jump of the coordinator's clock only if the
                  // jump accounts for that skew.
                  .causedBy(
                      isLarge(skew.plus(jump))
                          ? RootCauseAnalysis.NONE
                          : RootCauseAnalysis.any(ProblemCode.CLOCK_JUMPED)));
          break;
        }
      }
    }
  }

  private static boolean isLarge(Duration skew) {
    return skew.abs().compareTo(CLOCK_TOLERANCE) > 0;
  }

  private static String describeSkew(Duration skew) {
    Duration size = skew.abs().plusSeconds(30);
    return (size.toDays() > 1 ? size.toDays() + " days" : size.toMinutes() + " minutes")
        + (skew.isNegative() ? " behind" : " ahead of");
  }

  static void checkHeadOfficeLink(
      ClusterState state, LiveAgents agents, Instant now, List<ProblemFinding> findings) {
    boolean hearsSome = agents.contacts().hearsRemoteSite(state, now);
    agents
        .contacts()
        .cutOffSince()
        .ifPresent(since ->
            findings.add(
                new ProblemFinding(
                        ProblemCode.HEAD_OFFICE_CUT_OFF,
                        CLUSTER,
                        "The head office is cut off from %s sites"
                            .formatted(hearsSome ? "most" : "its"))
                    .detail(
                        silenceReason(state, agents.links()) + " Hosts still read at their sites.")
                    .since(since)
                    .causedBy(ProblemFinding::cutsOffAll)
                    .shownTo(caller -> true)));
  }

  private static String silenceReason(ClusterState state, LinkProbeResults links) {
    boolean areSuspended =
        state.regions().stream()
            .anyMatch(region -> SuspendedRight.SuspendedRegion.isSet(state, region));
    return areSuspended
        ? "They get access again when an administrator enables them with confirm-restore."
        : "They fell silent together, so check the head office's link, and its firewall."
            + directPortAdvice(
                links,
                state.regions().stream()
                    .filter(region -> RegionStore.of(state, region).isPresent())
                    .toList());
  }

  /**
   * Returns advice for the regions that do not use the head office's one port, with a leading
   * space. Empty if there is none, or if the cluster has no tunnels at all.
   */
  static String directPortAdvice(LinkProbeResults links, List<RegionId> regions) {
    List<RegionId> direct = regions.stream().filter(region -> !links.hasTunnel(region)).toList();
    return direct.isEmpty() || !links.hasAnyTunnel()
        ? ""
        : " Kafka's own port must be open for %s. %s"
            .formatted(ShortList.of(direct), singlePortAdvice(direct));
  }

  private static String singlePortAdvice(List<RegionId> direct) {
    return "To use the head office's port, repeat 'sealift join URL' at %s."
        .formatted(ShortList.of(direct));
  }

  static void checkRestore(ClusterState state, List<ProblemFinding> findings) {
    Optional<Instant> unconfirmed = UnconfirmedImageName.waitingSince(state);
    if (unconfirmed.isPresent()) {
      String message =
          Restore.unconfirmedLoss(state)
              .map(loss ->
                  loss
                      + " Releases, access keys and shares wait for confirmation. Log in with"
                      + " the coordinator's new administrator.env.")
              .orElse("Releases, and access keys and shares from a backup, wait for confirmation.");
      findings.add(
          new ProblemFinding(
                  ProblemCode.RESTORE_UNCONFIRMED,
                  CLUSTER,
                  Restore.unconfirmedLoss(state).isPresent()
                      ? "A loss of decisions waits for confirmation"
                      : "A restore waits for confirmation")
              .detail(message)
              .since(unconfirmed.get())
              .remedy(Remedy.of("to review and confirm them", "confirm-restore")));
    } else {
      checkSuspendedRights(SuspendedRight.all(state), findings);
    }
    List<String> awaitingComparison =
        state.regions().stream()
            .filter(region -> Restore.awaitsComparison(state, region))
            .map(RegionId::value)
            .toList();
    if (!awaitingComparison.isEmpty()) {
      String message =
          "Jobs wait until agents have checked the store of %s."
              .formatted(String.join(", ", awaitingComparison));
      ProblemFinding finding =
          new ProblemFinding(
                  ProblemCode.RESTORE_COMPARING,
                  CLUSTER,
                  "A restore waits for a check of the stores")
              .detail(message)
              .since(Restore.of(state).orElseThrow().at())
              .warning();
      awaitingComparison.forEach(
          region -> finding.causedBy(RootCauseAnalysis.outageOf(new RegionId(region))));
      findings.add(finding);
    }
  }

  private static void checkSuspendedRights(
      List<SuspendedRight> rights, List<ProblemFinding> findings) {
    if (rights.isEmpty()) {
      return;
    }
    ProblemFinding finding =
        new ProblemFinding(
                ProblemCode.RIGHTS_SUSPENDED, CLUSTER, "Rights stay suspended after a restore")
            .detail(
                "These may have been withdrawn after the backup, so they do not work: %s."
                    .formatted(ShortList.of(rights.stream().map(SuspendedRight::name).toList())))
            .remedy(Remedy.of("to enable or withdraw them", "confirm-restore"));
    // A suspended region holds up releases, and a suspended webhook hides all other problems.
    boolean needsPerson =
        rights.stream()
            .anyMatch(right ->
                right instanceof SuspendedRight.SuspendedRegion
                    || right instanceof SuspendedRight.SuspendedWebhook);
    findings.add(needsPerson ? finding : finding.warning());
  }

  /** Matches the problem that reports the region's suspension, if a restore has suspended it. */
  static Predicate<ProblemFinding> suspensionOf(ClusterState state, RegionId region) {
    return SuspendedRight.SuspendedRegion.isSet(state, region)
        ? RootCauseAnalysis.any(ProblemCode.RIGHTS_SUSPENDED)
        : RootCauseAnalysis.NONE;
  }

  static ProblemFinding leftover(LeftoverRights rights) {
    boolean isDormant = rights.firstStep().isPresent();
    String holder =
        rights.role() instanceof KafkaRole.Agent(RegionId region)
            ? "The %s site %s".formatted(isDormant ? "suspended" : "removed", region)
            : "A producer without a valid key";
    String detail =
        "The Kafka user of %s can read its topics until the ACLs are deleted, which the coordinator may not do."
            .formatted(rights.role().name());
    return new ProblemFinding(
            ProblemCode.KAFKA_RIGHTS_REMAIN, rights.role().name(), holder + " has rights on Kafka")
        .detail(
            isDormant
                ? rights.command().appendTo(detail + " Enable it again, or take two steps")
                : detail)
        .remedy(rights.firstStep().orElse(rights.command()));
  }

  static void checkWebhooks(ClusterState state, List<ProblemFinding> findings) {
    for (Webhook webhook : Webhook.all(state)) {
      Remedy test = Remedy.of("to test it", "notify test", webhook.webhookId());
      webhook
          .failure()
          .map(reason -> "Messages to %s fail: %s.".formatted(webhook.origin(), reason))
          .map(message ->
              new ProblemFinding(
                      ProblemCode.WEBHOOK_FAILING, webhook.webhookId(), "A webhook fails")
                  .detail(message))
          .ifPresent(finding -> findings.add(finding.warning().remedy(test)));
    }
  }

  static void checkCertificates(
      ClusterCertificates certificates, Instant now, List<ProblemFinding> findings) {
    certificates
        .apiProblem()
        .map(reason ->
            "The reason: %s. Correct the files; the coordinator needs no restart."
                .formatted(reason))
        .ifPresent(message ->
            findings.add(
                new ProblemFinding(
                        ProblemCode.CERTIFICATE_UNUSABLE,
                        "the API",
                        "The API cannot use its certificate")
                    .detail(message)));
    certificates.inUse().stream()
        .filter(certificate -> certificate.json().needsUser())
        .forEach(certificate -> findings.add(expiring(certificate, now)));
  }

  private static ProblemFinding expiring(CertificateInUse certificateInUse, Instant now) {
    CertificateJson certificate = certificateInUse.json();
    String message =
        "The certificate of %s %s. %s"
            .formatted(
                certificate.holder(),
                CertificateExpiry.describe(certificate.expiresAt(), now),
                certificate.renews()
                    ? "It was not renewed: check that the process runs, and search the logs for"
                        + " 'certificate'."
                    : "Replace its files; Sealift's processes need no restart.");
    boolean hasExpired = !certificate.expiresAt().isAfter(now);
    String holder =
        certificate.region().map(RegionId::value).orElse(certificateInUse.holder().displayName());
    String headline =
        "A certificate of %s is %s".formatted(holder, hasExpired ? "expired" : "expiring");
    ProblemFinding finding =
        new ProblemFinding(ProblemCode.CERTIFICATE_EXPIRING, certificate.holder(), headline)
            .detail(message);
    if (hasExpired) {
      finding.exactlySince(certificate.expiresAt());
      if (certificate.region().isPresent() || certificateInUse.holder() == Holder.BROKER) {
        finding.cuttingOff();
      } else if (certificateInUse.holder() == Holder.API) {
        finding.causedBy(RootCauseAnalysis.any(ProblemCode.CERTIFICATE_UNUSABLE));
      }
    } else {
      finding.since(certificate.warnsFrom());
      if (certificate.renews()) {
        certificate
            .region()
            .ifPresent(
                region -> finding.causedBy(RootCauseAnalysis.in(region, ProblemCode.NO_AGENT)));
      }
    }
    certificate.region().ifPresent(finding::in);
    if (certificate.renews() && certificate.expiresAt().isBefore(now)) {
      certificate
          .region()
          .ifPresent(region ->
              finding.remedy(Remedy.of("to join the machine again", "region add", region)));
    }
    return finding;
  }

  private record ClosedLink(RegionId source, RegionId target, String reason) {}

  /**
   * Reports links on which the target region cannot reach the source, but only while a copy is
   * waiting for the link. An unreachable site is otherwise normal, for example behind NAT.
   */
  static void checkLinks(
      ClusterState state, RegionReader regions, Instant now, List<ProblemFinding> findings) {
    Map<ClosedLink, Set<AccountId>> ownersByLink = new LinkedHashMap<>();
    for (TargetCopy copy : state.openWork().openTargets()) {
      copy.fetchesFrom(state)
          .flatMap(source ->
              regions
                  .agents()
                  .links()
                  .whyClosed(source, copy.region(), now)
                  .map(reason -> new ClosedLink(source, copy.region(), reason)))
          // Skip copies that make progress although the last connectivity probe failed.
          .filter(link -> regions.progress().of(state, copy, now).bytesPerSecond().isEmpty())
          .ifPresent(link ->
              ownersByLink.computeIfAbsent(link, any -> new HashSet<>()).add(copy.account()));
    }
    ownersByLink.forEach((link, owners) ->
        findings.add(addAdvice(closedLink(link, owners), link, regions.agents().links(), now)));
    ownersByLink.keySet().stream()
        .collect(Collectors.groupingBy(ClosedLink::source, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .filter(links -> blamesSource(state, links))
        .forEach(links -> findings.add(closedSource(links, ownersByLink)));
  }

  /** Whether several sites cannot reach one source, and they are most of those that need it now. */
  private static boolean blamesSource(ClusterState state, List<ClosedLink> links) {
    Optional<RegionId> source = Optional.of(links.get(0).source());
    long regionsNeedingSource =
        state.openWork().openTargets().stream()
            .filter(copy -> copy.fetchesFrom(state).equals(source))
            .map(TargetCopy::region)
            .distinct()
            .count();
    return links.size() > 1 && 2L * links.size() > regionsNeedingSource;
  }

  private static ProblemFinding closedSource(
      List<ClosedLink> links, Map<ClosedLink, Set<AccountId>> owners) {
    ClosedLink first = links.get(0);
    return new ProblemFinding(
            ProblemCode.SOURCE_CLOSED,
            first.source(),
            "%d sites cannot reach %s".formatted(links.size(), first.source()))
        .detail("Copies wait. Check the firewall and the address of %s.".formatted(first.source()))
        .in(first.source())
        .shownTo(caller ->
            caller.scope().isEmpty()
                && links.stream()
                    .anyMatch(
                        link -> owners.getOrDefault(link, Set.of()).contains(caller.account())));
  }

  private static ProblemFinding closedLink(ClosedLink link, Set<AccountId> owners) {
    return new ProblemFinding(
            ProblemCode.LINK_CLOSED,
            link.source() + "/" + link.target(),
            "%s cannot reach %s".formatted(link.target(), link.source()))
        .causedBy(
            RootCauseAnalysis.in(link.source(), ProblemCode.NO_AGENT, ProblemCode.SOURCE_CLOSED)
                .or(RootCauseAnalysis.in(link.target(), ProblemCode.NO_AGENT)))
        .in(link.target())
        .shownTo(caller -> owners.contains(caller.account()) && caller.covers(link.target()));
  }

  /** Adds the way out of a closed link. Suggests a hub only if some region can reach the source. */
  private static ProblemFinding addAdvice(
      ProblemFinding finding, ClosedLink link, LinkProbeResults links, Instant now) {
    String cause = "Copies wait, because %s. ".formatted(link.reason());
    List<RegionId> withoutTunnel =
        Stream.of(link.source(), link.target()).filter(region -> !links.hasTunnel(region)).toList();
    if (withoutTunnel.isEmpty()) {
      return finding
          .detail(cause + "They need no other port.")
          .remedy(Remedy.of("to check the path, run at both sites", "doctor"));
    }
    String exportAdvice =
        "run 'sealift image export NAME:VERSION --region %1$s --output FILE' at %1$s"
            .formatted(link.source());
    String repairAdvice =
        links.hasAnyTunnel()
            ? singlePortAdvice(withoutTunnel) + " Or "
            : "Open that port or repair the path, or ";
    return links.isOpen(link.source(), now)
        ? finding
            .detail(cause + repairAdvice + "cancel the copies and use a hub.")
            .remedy(
                Remedy.of(
                    "to choose a hub for new copies", "region set", link.target(), "--via", "HUB"))
        : finding
            .detail(cause + repairAdvice + exportAdvice + ".")
            .remedy(
                Remedy.of(
                    "to bring an exported file",
                    "image import",
                    "FILE",
                    "--name",
                    "NAME:VERSION",
                    "--region",
                    link.target()));
  }
}
