package io.sealift.protocol.api;

import java.util.Map;
import java.util.TreeMap;

/**
 * The query parameters of a REST request that lists objects. Values are passed on as the user typed
 * them: the coordinator validates them, and refuses unknown parameters.
 */
public record ListFilter(Map<String, String> parameters) {
  public static final ListFilter NONE = new ListFilter(Map.of());

  public ListFilter region(Object region) {
    return with("region", region);
  }

  public ListFilter name(String name) {
    return with("name", name);
  }

  public ListFilter search(String term) {
    return with("search", term);
  }

  /**
   * Selects the images or names that other accounts share with the caller, instead of the caller's
   * own.
   */
  public ListFilter shared() {
    return with("owner", "others");
  }

  /** Limits the response to this many of the newest versions of each image name. */
  public ListFilter versions(int count) {
    return with("versions", count);
  }

  /** Selects one version of an image name. */
  public ListFilter version(Object number) {
    return with("version", number);
  }

  public ListFilter state(Object state) {
    return with("state", state);
  }

  public ListFilter allAccounts() {
    return with("allAccounts", true);
  }

  public ListFilter offset(int offset) {
    return with("offset", offset);
  }

  public ListFilter limit(Object max) {
    return with("limit", max);
  }

  /**
   * Returns a copy with this query parameter set. A parameter has the same name as its command-line
   * option.
   */
  public ListFilter with(String name, Object value) {
    Map<String, String> updated = new TreeMap<>(parameters);
    updated.put(name, value.toString());
    return new ListFilter(updated);
  }
}
