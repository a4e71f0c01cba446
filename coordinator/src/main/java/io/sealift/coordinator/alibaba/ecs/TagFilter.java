package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A {@code TagFilter.N} parameter of the ECS action {@code ListTagResources}. It is either a
 * pattern for the tag's key, or an exact key with value patterns, of which one must match.
 *
 * <p>The pattern {@code text*} matches texts that start with {@code text}, and {@code *text*}
 * matches texts that contain it. Any other pattern matches only the same text.
 */
record TagFilter(String key, List<String> values) {
  private static final int MOST = 5;
  private static final String ANY = "*";

  static List<TagFilter> of(RpcParameters given) {
    List<TagFilter> filters = new ArrayList<>();
    for (RpcParameters each : given.objects("TagFilter")) {
      TagFilter filter = new TagFilter(each.text("TagKey").orElse(""), each.list("TagValues"));
      boolean isPattern = filter.key.endsWith(ANY);
      if (filter.key.isEmpty() || (isPattern && !filter.values.isEmpty())) {
        throw new RpcException(
            400,
            "InvalidTag.Mismatch",
            "The specified TagFilter.n.TagKey and TagFilter.n.TagValues are not match.");
      }
      filters.add(filter);
    }
    if (filters.size() > MOST || filters.stream().anyMatch(each -> each.values.size() > MOST)) {
      throw new RpcException(
          400, "InvalidTagCount", "The specified filters of tags or their values are more than 5.");
    }
    return filters;
  }

  boolean lets(Map<String, String> tags) {
    return tags.entrySet().stream().anyMatch(tag -> fits(tag.getKey(), tag.getValue()));
  }

  boolean fits(String tagKey, String tagValue) {
    return isLike(key, tagKey)
        && (values.isEmpty() || values.stream().anyMatch(pattern -> isLike(pattern, tagValue)));
  }

  private static boolean isLike(String pattern, String text) {
    if (!pattern.endsWith(ANY)) {
      return text.equals(pattern);
    }
    String start = pattern.substring(0, pattern.length() - 1);
    return start.startsWith(ANY) ? text.contains(start.substring(1)) : text.startsWith(start);
  }
}
