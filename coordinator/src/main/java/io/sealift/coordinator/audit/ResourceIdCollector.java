package io.sealift.coordinator.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.protocol.audit.AuditEntry.UsedKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects the ids of jobs, keys, regions and other resources in a request and its response. It
 * recognizes ids by their field names and ignores all other fields. So names, tags, texts and
 * secrets never reach the audit log. Used by one thread at a time.
 */
final class ResourceIdCollector {
  private static final int MAX_CHARACTERS = 128;
  private static final int MAX_IDS = 50;
  private static final int MAX_DEPTH = 8;
  private static final Pattern INDEX = Pattern.compile("\\.[0-9]{1,4}(?=\\.|$)");
  // Id fields to ignore. They identify the request or its sender, which the audit record stores
  // separately.
  private static final Set<String> IGNORED_FIELDS =
      Set.of("requestid", "hostid", "ownerid", "resourceownerid", "taskids");
  // The request fields that list accounts that an image is shared with, or no longer shared with.
  private static final Set<String> ACCOUNT_FIELDS =
      Set.of("addaccount", "removeaccount", "addaccounts", "removeaccounts");

  // Request fields that may hold an id or an image name. Only ids are recorded.
  private static final Set<String> REFERENCE_FIELDS = Set.of("image", "imageid", "baseid");
  private static final Pattern IMAGE_OR_SNAPSHOT = Pattern.compile("[ms]-[a-z0-9]{1,32}");

  private final KeyRegionLookup keyRegions;
  private final Set<String> jobs = new LinkedHashSet<>();
  private final Set<String> keys = new LinkedHashSet<>();
  private final Set<String> regions = new LinkedHashSet<>();
  private final Set<String> resources = new LinkedHashSet<>();
  private int omittedCount;

  ResourceIdCollector(KeyRegionLookup keyRegions) {
    this.keyRegions = keyRegions;
  }

  void add(String field, String value) {
    if (value.isEmpty()) {
      return;
    }
    String fieldWithoutIndexes = INDEX.matcher(field).replaceAll("");
    String name =
        fieldWithoutIndexes
            .substring(fieldWithoutIndexes.lastIndexOf('.') + 1)
            .toLowerCase(Locale.ROOT);
    if (name.equals("jobid") || name.equals("operationid")) {
      addId(jobs, value);
    } else if (name.endsWith("keyid") && !name.equals("accesskeyid")) {
      addId(keys, value);
    } else if (name.equals("protectedresourcearn")) {
      addId(keys, value.substring(value.lastIndexOf('/') + 1));
    } else if (name.equals("enabledeletionprotection")) {
      if (value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false")) {
        addFact("deletion-protection", Boolean.parseBoolean(value) ? "on" : "off");
      }
    } else if (name.endsWith("region") || name.endsWith("regionid")) {
      addId(regions, value);
    } else if (REFERENCE_FIELDS.contains(name)) {
      if (IMAGE_OR_SNAPSHOT.matcher(value).matches()) {
        addId(resources, value);
      }
    } else if (ACCOUNT_FIELDS.contains(name)) {
      addFact(name.startsWith("add") ? "share" : "unshare", value);
    } else if (isResource(name)) {
      addId(resources, value);
    }
  }

  /** Records a version by its number and image ids, because image names must not be logged. */
  void add(int version, List<String> imageIds) {
    addId(resources, "version:" + version);
    imageIds.forEach(id -> addId(resources, id));
  }

  void addFact(String kind, Object value) {
    addId(resources, kind + ":" + value);
  }

  private static boolean isResource(String name) {
    boolean isId = name.endsWith("id") || name.endsWith("ids");
    return (isId && !IGNORED_FIELDS.contains(name)) || name.equals("aliasname");
  }

  void add(JsonNode object) {
    add("", object, 0);
  }

  private void add(String name, JsonNode value, int depth) {
    if (depth > MAX_DEPTH) {
      return;
    }
    if (value.isObject()) {
      for (Map.Entry<String, JsonNode> field : value.properties()) {
        add(field.getKey(), field.getValue(), depth + 1);
      }
    } else if (value.isArray()) {
      value.forEach(element -> add(name, element, depth + 1));
    } else if (value.isTextual()) {
      add(name, value.asText());
    }
  }

  // Adds an id to the set, or only counts it once the set is full, so that a huge request cannot
  // inflate its audit record.
  private void addId(Set<String> ids, String value) {
    String id = truncate(value);
    if (ids.size() < MAX_IDS) {
      ids.add(id);
    } else if (!ids.contains(id)) {
      omittedCount++;
    }
  }

  /** Returns the number of ids that did not fit into the audit record, or empty if all did. */
  Optional<Integer> omitted() {
    return omittedCount > 0 ? Optional.of(omittedCount) : Optional.empty();
  }

  static String truncate(String text) {
    return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "...";
  }

  Optional<String> job() {
    return jobs.stream().findFirst();
  }

  List<UsedKey> keys() {
    List<UsedKey> usedKeys = new ArrayList<>();
    for (String key : keys) {
      usedKeys.add(new UsedKey(key, keyRegions.region(key)));
    }
    return usedKeys;
  }

  List<String> regions() {
    return List.copyOf(regions);
  }

  List<String> resources() {
    List<String> ids = new ArrayList<>(resources);
    jobs.stream().skip(1).forEach(ids::add);
    return ids;
  }
}
