package io.sealift.coordinator.alibaba.rpc;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the fields of a response in order. Lists are nested as Alibaba Cloud's APIs document them.
 */
public final class ResponseFields {
  private final ObjectNode node = JsonNodeFactory.instance.objectNode();

  public ResponseFields put(String name, String value) {
    node.put(name, value);
    return this;
  }

  public ResponseFields put(String name, long value) {
    node.put(name, value);
    return this;
  }

  public ResponseFields put(String name, boolean value) {
    node.put(name, value);
    return this;
  }

  /** Adds a time in UTC, cut to whole seconds. */
  public ResponseFields put(String name, Instant value) {
    return put(name, value.truncatedTo(ChronoUnit.SECONDS).toString());
  }

  public ResponseFields put(String name, Optional<String> value) {
    value.ifPresent(text -> node.put(name, text));
    return this;
  }

  public ResponseFields put(String name, ResponseFields value) {
    node.set(name, value.node);
    return this;
  }

  /**
   * Adds a list of objects, nested under the two given field names: {@code "names":{"name":[…]}}.
   */
  public ResponseFields list(String listName, String itemName, Stream<ResponseFields> items) {
    ArrayNode list = node.putObject(listName).putArray(itemName);
    items.forEach(item -> list.add(item.node));
    return this;
  }

  /**
   * Adds objects as {@code "names":[…]}, the flat list format of newer Alibaba Cloud APIs such as
   * ROS.
   */
  public ResponseFields array(String listName, Stream<ResponseFields> items) {
    ArrayNode list = node.putArray(listName);
    items.forEach(item -> list.add(item.node));
    return this;
  }

  /** Adds a field with a flat array of strings: {@code "names":[…]}. */
  public ResponseFields array(String listName, Collection<String> items) {
    ArrayNode list = node.putArray(listName);
    items.forEach(list::add);
    return this;
  }

  /**
   * Adds tags as the ECS API shows them for images and snapshots: a list under {@code Tags.Tag} of
   * objects with {@code TagKey} and {@code TagValue}.
   */
  public ResponseFields tags(Map<String, String> tags) {
    return list("Tags", "Tag", pairs(tags, "TagKey", "TagValue"));
  }

  /**
   * Converts each map entry to a JSON object, sorted by key. {@code keyField} and {@code
   * valueField} are the names of the object's two fields.
   */
  public static Stream<ResponseFields> pairs(
      Map<String, String> entries, String keyField, String valueField) {
    return entries.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(entry ->
            new ResponseFields().put(keyField, entry.getKey()).put(valueField, entry.getValue()));
  }

  /** Returns a copy with the other fields added. */
  public ResponseFields plus(ResponseFields other) {
    ResponseFields merged = new ResponseFields();
    merged.node.setAll(node);
    merged.node.setAll(other.node);
    return merged;
  }

  ObjectNode node() {
    return node;
  }
}
