package io.sealift.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.client.RestClient;
import io.sealift.cli.client.RestFailure;
import io.sealift.cli.terminal.Amounts;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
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
 * <p>A name means the image or snapshot that was imported or created under it, not its copies. With
 * a region, it means the one in that region. Failed and lost ones count only where there is no
 * other. Where several are left, the command ends with a list of them.
 */
public final class ObjectFinder {
  private static final Pattern NAME = Pattern.compile("\\p{L}[\\p{L}\\p{N}.:_/-]{0,255}");
  private static final int NOT_FOUND = 404;

  /** The kinds of objects, as the API names their collections and fields. */
  public enum Kind {
    /** An image; {@code name} finds it by its whole name. */
    IMAGE("images", "imageId", "m-", "name", "sourceImageId"),
    /** A snapshot; {@code search} finds it by a part of its name. */
    SNAPSHOT("snapshots", "snapshotId", "s-", "search", "sourceSnapshotId"),
    /** A customer key. Its names are aliases; an account has few keys, so all are read. */
    KEY("keys", "keyId", "key-", "", ""),
    /** A job, which has no name. */
    JOB("jobs", "jobId", "j-", "", "");

    private static final int RANDOM_CHARACTERS = 20;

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

    /** The word for one object. */
    String noun() {
      return collection.substring(0, collection.length() - 1);
    }

    private boolean hasIdForm(String text) {
      return text.matches(prefix + "[a-z0-9]{1,32}");
    }

    private boolean isWholeId(String text) {
      return hasIdForm(text) && text.length() >= prefix.length() + RANDOM_CHARACTERS;
    }
  }

  private final RestClient client;

  /** Looks objects up with this client. */
  public ObjectFinder(RestClient client) {
    this.client = client;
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

  /** All images or snapshots of the user with this name, except failed and lost ones. */
  List<JsonNode> allNamed(Kind kind, String name) throws IOException, InterruptedException {
    return list(
        kind,
        Map.of(kind.nameParameter, name),
        object -> isNamed(object, name) && !isFailed(object));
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
    List<JsonNode> found = named.isEmpty() ? beginningWith(kind, given, region) : named;
    if (found.isEmpty()) {
      throw notFound(kind, given, region);
    }
    if (found.size() > 1) {
      throw new CommandFailure(ExitCode.USAGE, candidates(kind, given, found));
    }
    return found.get(0);
  }

  private static CommandFailure notFound(Kind kind, String given, Optional<String> region) {
    String where = region.map(id -> " in region " + id).orElse("");
    String advice =
        kind == Kind.JOB
            ? "'job list' shows recent jobs, and an archived job needs its whole id"
            : "'%s list' shows all".formatted(kind.noun());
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
    if (kind == Kind.JOB) {
      return List.of();
    }
    Map<String, String> query = new TreeMap<>();
    region.ifPresent(id -> query.put("region", id));
    if (!kind.nameParameter.isEmpty()) {
      query.put(kind.nameParameter, name);
    }
    List<JsonNode> found = list(kind, query, object -> isNamed(object, name));
    if (found.isEmpty() && kind == Kind.IMAGE) {
      query.put("owner", "others");
      found = list(kind, query, object -> isNamed(object, name));
    }
    return found;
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
    if (!kind.hasIdForm(given)) {
      return List.of();
    }
    Map<String, String> query = new TreeMap<>();
    region.ifPresent(id -> query.put("region", id));
    if (kind != Kind.KEY) {
      query.put("search", given);
    }
    return list(kind, query, object -> object.path(kind.idField).asText().startsWith(given));
  }

  private List<JsonNode> list(Kind kind, Map<String, String> query, Predicate<JsonNode> wanted)
      throws IOException, InterruptedException {
    List<JsonNode> found = new ArrayList<>();
    for (JsonNode object : client.get(kind.path(), query).path(kind.collection)) {
      if (wanted.test(object)) {
        found.add(object);
      }
    }
    return found;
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
