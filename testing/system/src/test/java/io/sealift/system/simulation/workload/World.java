package io.sealift.system.simulation.workload;

import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.host.SimulatedHost;
import io.sealift.system.simulation.recovery.Operator;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedSite;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The cluster of one seed, and all that its features share. */
public final class World {
  /** The name of the image that the users publish. */
  public static final String IMAGE = "web";

  final List<Feature> features = new ArrayList<>();
  private final SimulatedCluster cluster;
  private final Operator operator;
  private final List<SimulatedHost> hosts = new ArrayList<>();
  private final Map<String, Fault> faults = new LinkedHashMap<>();
  private final Set<String> happened = new TreeSet<>();
  private int step;

  private record Fault(int lastStep, Runnable undo) {}

  World(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.operator = new Operator(cluster);
  }

  public SimulatedCluster cluster() {
    return cluster;
  }

  public Simulation simulation() {
    return cluster.simulation();
  }

  public Operator operator() {
    return operator;
  }

  public ClusterState state() {
    return cluster.office().state();
  }

  public List<SimulatedHost> hosts() {
    return hosts;
  }

  public SimulatedSite anySite() {
    return simulation().pick(cluster.sites());
  }

  /** Picks a site that does not share the head office's machine. */
  public SimulatedSite anyBranch() {
    return simulation().pick(cluster.sites().subList(1, cluster.sites().size()));
  }

  /** Records that a situation has occurred, so that a test can prove that the seeds reach it. */
  public void happened(String situation) {
    happened.add(situation);
  }

  Set<String> situations() {
    return happened;
  }

  /** Records a fault that has begun. It lasts for a random number of actions. */
  public boolean fault(String what, Runnable undo) {
    return fault(what, simulation().random().nextInt(simulation().chance(50) ? 3 : 20), undo);
  }

  /**
   * Records a fault that lasts for this number of further actions. Returns false if it lasts
   * already.
   */
  public boolean fault(String what, int actions, Runnable undo) {
    simulation().note("begins: " + what);
    return faults.put(what, new Fault(step + actions, undo)) == null;
  }

  public void endFaults() {
    endFaultsUpTo(Integer.MAX_VALUE);
  }

  void nextStep() {
    endFaultsUpTo(step++);
  }

  private void endFaultsUpTo(int last) {
    new LinkedHashMap<>(faults)
        .forEach((what, fault) -> {
          if (fault.lastStep() <= last) {
            faults.remove(what);
            simulation().note("ends: " + what);
            fault.undo().run();
          }
        });
  }

  /** Call this before the head office goes back to an older state. */
  public void stateWasRestored() {
    features.forEach(Feature::stateWasRestored);
  }

  public void siteWasReplaced(RegionId region) {
    features.forEach(feature -> feature.siteWasReplaced(region));
  }
}
