package io.sealift.cli.argument;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.api.Reason;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.Amounts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds the object that a user names by its id, the beginning of its id, or its name.
 *
 * <p>The coordinator says which version the name of an image means. The name of a snapshot means
 * the one that was imported or created under it, not its copies. With a region, it means the one in
 * that region. Lost ones count only where there is no other. Where several are left, the command
 * ends with a list of them.
 */
public record ObjectFinder(ApiClient client) {
  private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}.:_/-]{0,255}");
  private static final int NOT_FOUND = 404;
  private static final String LOOKUP = "/v1/lookup";

  /** The kinds of objects, as the API names their collections and fields. */
  public enum Kind {
    /** An image. The coordinator looks its name up. */
    IMAGE("images", "imageId", "m-", "", ""),
    /** A snapshot; {@code search} finds it by a part of its name. */
    SNAPSHOT("snapshots", "snapshotId", "s-", "search", "sourceSnapshotId"),
    /** A customer key. Its names are aliases; an account has few keys, so all are read. */
    KEY("keys", "keyId", "key-", "", ""),
    /** A job, which has no name. */
    JOB("jobs", "jobId", "j-", "", ""),
    /** An operation, which has no name. Only running ones are found by a part of their id. */
    OPERATION("operations", "operationId", "j-", "", "");

    private static final int RANDOM_CHARACTERS = 20;
    private static final int LEAST_RANDOM_CHARACTERS = 8;

    private final String collection;
    private final String idField;
    private final String prefix;
    private final String nameParameter;
    private final String sourceField;

    Kind(
        String collection,
        String idField,
        String prefix,
        String nameParameter,
        String sourceField) {
      this.collection = collection;
      this.idField = idField;
      this.prefix = prefix;
      this.nameParameter = nameParameter;
      this.sourceField = sourceField;
    }

    /** The path of the API for all objects of this kind. */
    public String path() {
      return "/v1/" + collection;
    }

    /** The field of the API with an object's id. */
    public String idField() {
      return idField;
    }

    private boolean hasNames() {
      return this != JOB && this != OPERATION;
    }

    /** The word for one object. */
    String noun() {
      return collection.substring(0, collection.length() - 1);
    }

    /** Whether the text has the prefix and the characters of an id. */
    public boolean hasIdForm(String text) {
      return text.matches(prefix + "[a-z0-9]{1,32}");
    }

    /**
     * Whether the text may stand for an id that begins with it. A short text such as {@code m-db}
     * may be the name of a deleted object, and must not find another one.
     */
    public boolean mayBeginId(String text) {
      return hasIdForm(text)
          && (!hasNames() || text.length() >= prefix.length() + LEAST_RANDOM_CHARACTERS);
    }

    /** Whether the text is as long as an id, and has its form. */
    public boolean isWholeId(String text) {
      return hasIdForm(text) && text.length() == prefix.length() + RANDOM_CHARACTERS;
    }
  }

  /** The id of an object. A whole id is returned as it is. */
  public String id(Kind kind, String given, Optional<String> region)
      throws IOException, InterruptedException, CommandFailure {
    return kind.isWholeId(given) && region.isEmpty()
        ? given
        : find(kind, given, region).path(kind.idField).asText();
  }

  /** An object as the API describes it. */
  public JsonNode find(Kind kind, String given, Optional<String> region)
      throws IOException, InterruptedException, CommandFailure {
    return find(kind, given, region, ObjectFinder::likeliest);
  }

  /** The id of an object to delete. Copies and failed objects with the same name count, too. */
  public String idToDelete(Kind kind, String given, Optional<String> region)
      throws IOException, InterruptedException, CommandFailure {
    return kind.isWholeId(given) && region.isEmpty()
        ? given
        : find(kind, given, region, (any, all) -> all).path(kind.idField).asText();
  }

  /**
   * The id of an older version to compare with. Unfinished objects do not count: a repeated import
   * would find its own image.
   *
   * @param isRepeated whether this may be a repeated request. It does not need the older version,
   *     which may have been deleted. The result is then empty
   */
  public Optional<String> idOfOlderVersion(
      Kind kind, String given, String region, boolean isRepeated)
      throws IOException, InterruptedException, CommandFailure {
    try {
      return Optional.of(idOfOlderVersion(kind, given, region));
    } catch (CommandFailure | RestFailure e) {
      if (isRepeated && (e instanceof CommandFailure || ((RestFailure) e).refused())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private String idOfOlderVersion(Kind kind, String given, String region)
      throws IOException, InterruptedException, CommandFailure {
    return find(
            kind,
            given,
            Optional.of(region),
            (any, all) ->
                likeliest(
                    any,
                    preferred(all, object -> object.path("status").asText().equals("AVAILABLE"))))
        .path(kind.idField)
        .asText();
  }

  /** All images of an image's version. */
  public List<JsonNode> copiesOf(JsonNode image) throws IOException, InterruptedException {
    return client
        .get(LOOKUP, Map.of("image", image.path("imageId").asText()))
        .path("copies")
        .valueStream()
        .toList();
  }

  /** The image has a field {@code notice} if its region is behind, or its version is withdrawn. */
  private List<JsonNode> version(String name, Optional<String> region)
      throws IOException, InterruptedException {
    Map<String, String> query = new TreeMap<>(Map.of("image", name));
    region.ifPresent(id -> query.put("region", id));
    try {
      JsonNode found = client.get(LOOKUP, query);
      ObjectNode image = found.withObjectProperty("image");
      return List.of(found.has("notice") ? image.set("notice", found.get("notice")) : image);
    } catch (RestFailure e) {
      // It may be the beginning of an id. Other refusals name the versions or regions that exist.
      if (e.is(Reason.NO_SUCH_IMAGE)) {
        return List.of();
      }
      throw e;
    }
  }

  private JsonNode find(
      Kind kind,
      String given,
      Optional<String> region,
      BiFunction<Kind, List<JsonNode>, List<JsonNode>> choice)
      throws IOException, InterruptedException, CommandFailure {
    if (!NAME.matcher(given).matches()) {
      throw notFound(kind, given, region);
    }
    Optional<JsonNode> byId = kind.hasIdForm(given) ? byId(kind, given) : Optional.empty();
    if (byId.isPresent()) {
      requireRegion(kind, byId.get(), region);
      return byId.get();
    }
    List<JsonNode> named = choice.apply(kind, named(kind, given, region));
    if (!named.isEmpty()) {
      requireNoIdBeginsWith(kind, given);
    }
    List<JsonNode> found = named.isEmpty() ? beginningWith(kind, given, region) : named;
    if (found.isEmpty()) {
      throw notFound(kind, given, region);
    }
    if (found.size() > 1) {
      throw new CommandFailure(ExitCode.USAGE, candidates(kind, given, found));
    }
    return found.get(0);
  }

  /**
   * Refuses a name that is also the beginning of an id. A key with few rights could choose such a
   * name, and so change the meaning of its owner's commands.
   */
  public void requireNoIdBeginsWith(Kind kind, String name)
      throws IOException, InterruptedException, CommandFailure {
    List<JsonNode> found = beginningWith(kind, name, Optional.empty());
    if (!found.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "\"%s\" is a name, and also the beginning of the id %s; use a whole id"
              .formatted(name, found.get(0).path(kind.idField).asText()));
    }
  }

  private static CommandFailure notFound(Kind kind, String given, Optional<String> region) {
    String where = region.map(id -> " in region " + id).orElse("");
    String advice =
        kind == Kind.JOB
            ? "an archived job needs its whole id, as does another account's; for recent jobs,"
                + " run sealift job list"
            : "to see all, run sealift %s list".formatted(kind.noun());
    return new CommandFailure(
        ExitCode.NOT_FOUND, "no %s \"%s\"%s; %s".formatted(kind.noun(), given, where, advice));
  }

  private Optional<JsonNode> byId(Kind kind, String id) throws IOException, InterruptedException {
    try {
      return Optional.of(client.get(kind.path() + "/" + id, Map.of()));
    } catch (RestFailure e) {
      // It may be the beginning of an id, or a name.
      if (e.status() != NOT_FOUND || kind.isWholeId(id)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static void requireRegion(Kind kind, JsonNode object, Optional<String> region)
      throws CommandFailure {
    String actual = object.path("region").asText();
    if (region.isPresent() && !region.get().equals(actual)) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "%s %s is in region %s, not in %s"
              .formatted(kind.noun(), object.path(kind.idField).asText(), actual, region.get()));
    }
  }

  private List<JsonNode> named(Kind kind, String name, Optional<String> region)
      throws IOException, InterruptedException {
    if (!kind.hasNames()) {
      return List.of();
    }
    if (kind == Kind.IMAGE) {
      return version(name, region);
    }
    Map<String, String> query = new TreeMap<>();
    region.ifPresent(id -> query.put("region", id));
    if (!kind.nameParameter.isEmpty()) {
      query.put(kind.nameParameter, name);
    }
    return list(kind, query, object -> isNamed(object, name));
  }

  private static List<JsonNode> likeliest(Kind kind, List<JsonNode> found) {
    List<JsonNode> usable = preferred(found, object -> !isFailed(object));
    return preferred(usable, object -> !object.hasNonNull(kind.sourceField));
  }

  private static boolean isNamed(JsonNode object, String name) {
    for (JsonNode alias : object.path("aliases")) {
      if (alias.asText().equals(name) || alias.asText().equals("alias/" + name)) {
        return true;
      }
    }
    return object.path("name").asText().equals(name);
  }

  private static boolean isFailed(JsonNode object) {
    String status = object.path("status").asText();
    return status.equals("CREATE_FAILED") || status.equals("LOST");
  }

  /** Those that match, or all where none does. */
  private static List<JsonNode> preferred(List<JsonNode> objects, Predicate<JsonNode> condition) {
    List<JsonNode> matching = objects.stream().filter(condition).toList();
    return matching.isEmpty() ? objects : matching;
  }

  private List<JsonNode> beginningWith(Kind kind, String given, Optional<String> region)
      throws IOException, InterruptedException {
    if (!kind.mayBeginId(given)) {
      return List.of();
    }
    Map<String, String> query = new TreeMap<>();
    region.ifPresent(id -> query.put("region", id));
    if (kind != Kind.KEY && kind != Kind.OPERATION) {
      query.put("search", given);
    }
    return list(kind, query, object -> object.path(kind.idField).asText().startsWith(given));
  }

  private List<JsonNode> list(Kind kind, Map<String, String> query, Predicate<JsonNode> wanted)
      throws IOException, InterruptedException {
    return client
        .get(kind.path(), query)
        .path(kind.collection)
        .valueStream()
        .filter(wanted)
        .toList();
  }

  private static String candidates(Kind kind, String given, List<JsonNode> found) {
    Instant now = Instant.now();
    StringBuilder text =
        new StringBuilder(
            "\"%s\" means %d %ss; use one of these ids:"
                .formatted(given, found.size(), kind.noun()));
    for (JsonNode object : found) {
      text.append("\n  ").append(object.path(kind.idField).asText());
      for (String field : List.of("region", "name")) {
        text.append(object.has(field) ? "  " + object.path(field).asText() : "");
      }
      if (object.has("createdAt")) {
        text.append("  ")
            .append(Amounts.age(Instant.parse(object.path("createdAt").asText()), now));
      }
    }
    return text.toString();
  }
}
