package io.sealift.system.harness;

/**
 * A part of a {@link Cluster} that starts and stops as a unit.
 *
 * @param command the subcommand of {@code sealift} that runs it
 * @param site its region, or its machine if the driver has machines
 * @param number distinguishes equal roles of a site, from 1
 */
public record Role(String command, String site, int number) {
  public static final Role KAFKA = new Role("kafka", "north", 1);
  public static final Role COORDINATOR = new Role("coordinator", "north", 1);

  /** The only process of a {@link TrialCluster}. */
  public static final Role ALL = new Role("up", "north", 1);

  public static Role agent(String site) {
    return agent(site, 1);
  }

  public static Role agent(String site, int number) {
    return new Role("region-agent", site, number);
  }

  public static Role[] headOffice() {
    return new Role[] {KAFKA, COORDINATOR, agent("north")};
  }

  public Role withNumber(int other) {
    return new Role(command, site, other);
  }

  public boolean isAgent() {
    return command.equals("region-agent");
  }

  /** Returns an id such as {@code south-1} or {@code coordinator-2}. */
  public String name() {
    return (isAgent() ? site : command) + "-" + number;
  }
}
