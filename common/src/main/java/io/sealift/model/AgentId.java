package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** Names one region agent. Form: 1 to 40 lower-case letters, digits or inner hyphens. */
public record AgentId(@JsonValue String value) implements ComparableId<AgentId> {
  @JsonCreator
  public AgentId {
    IdFormat.requireName("agent id", value);
  }

  /**
   * Builds an agent id from the region's name and a suffix, such as {@code north-1}. A long region
   * name is shortened to a prefix and a hash.
   *
   * @param suffix 1 to 9 lower-case letters or digits
   */
  public static AgentId of(RegionId region, String suffix) {
    String name = region.value();
    return new AgentId(
        (name.length() > 30 ? "%.22s%08x".formatted(name, name.hashCode()) : name) + "-" + suffix);
  }

  public static AgentId of(RegionId region, int number) {
    return of(region, Integer.toString(number));
  }

  @Override
  public String toString() {
    return value;
  }
}
