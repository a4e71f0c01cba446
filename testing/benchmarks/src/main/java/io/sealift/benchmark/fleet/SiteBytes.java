package io.sealift.benchmark.fleet;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** A number of bytes for each branch. */
record SiteBytes(Map<String, Long> bySite) {

  SiteBytes minus(SiteBytes other) {
    Map<String, Long> difference = new HashMap<>(bySite);
    difference.replaceAll((site, bytes) -> bytes - other.bySite.getOrDefault(site, 0L));
    return new SiteBytes(difference);
  }

  long median() {
    return bySite.values().stream().sorted().toList().get(bySite.size() / 2);
  }

  long most() {
    return Collections.max(bySite.values());
  }

  long total() {
    return bySite.values().stream().mapToLong(Long::longValue).sum();
  }
}
