package io.sealift.coordinator.policy;

import io.sealift.coordinator.state.Entity;
import java.util.List;
import java.util.stream.Stream;

/**
 * The changes that follow from a command.
 *
 * @param subject the id of the changed object
 * @param put the new and changed entities
 * @param removed the keys of the removed entities
 */
public record CatalogChange(String subject, List<Entity> put, List<String> removed) {
  public CatalogChange {
    put = List.copyOf(put);
    removed = List.copyOf(removed);
  }

  public static CatalogChange of(String subject, Entity... put) {
    return new CatalogChange(subject, List.of(put), List.of());
  }

  /** Returns these changes followed by the others, under this subject. */
  public CatalogChange and(CatalogChange other) {
    return new CatalogChange(
        subject,
        Stream.concat(put.stream(), other.put.stream()).toList(),
        Stream.concat(removed.stream(), other.removed.stream()).toList());
  }
}
