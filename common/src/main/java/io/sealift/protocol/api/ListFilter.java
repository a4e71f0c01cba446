package io.sealift.protocol.api;

import java.util.Map;
import java.util.TreeMap;

/**
 * The query of a list. The values stay texts, because users type them and the coordinator checks
 * them. It refuses a parameter that the list does not have.
 */
public record ListFilter(Map<String, String> parameters) {
  public static final ListFilter NONE = new ListFilter(Map.of());

  public ListFilter region(Object region) {
    return with("region", region);
  }

  public ListFilter name(String name) {
    return with("name", name);
  }

  public ListFilter search(String part) {
    return with("search", part);
  }

  /** Selects the images or names that other accounts share, and not the own ones. */
  public ListFilter shared() {
    return with("owner", "others");
  }

  /** How many of its newest versions each name shows. */
  public ListFilter versions(int newest) {
    return with("versions", newest);
  }

  public ListFilter state(Object state) {
    return with("state", state);
  }

  public ListFilter allAccounts() {
    return with("allAccounts", true);
  }

  public ListFilter offset(int skipped) {
    return with("offset", skipped);
  }

  public ListFilter limit(Object most) {
    return with("limit", most);
  }

  /** Sets a parameter that has the name of a command's option. */
  public ListFilter with(String name, Object value) {
    Map<String, String> more = new TreeMap<>(parameters);
    more.put(name, value.toString());
    return new ListFilter(more);
  }
}
