package io.sealift.cli.argument;

import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.ShortList;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.SnapshotJson;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.ImageFound;
import io.sealift.protocol.api.VersionApi.ImageLookup;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the object that a user names by its id, the beginning of its id, or its name.
 *
 * <p>The coordinator resolves an image name to a version. If several snapshots have the same name,
 * usable snapshots are preferred over lost ones, and originals over copies. A region, if given,
 * limits the search. If the name is still ambiguous, the command fails and lists the matches.
 */
public record ResourceResolver(ApiClient client) {
  private static final Pattern NAME_PATTERN =
      Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}.:_/@-]{0,299}");

  /** The kinds of objects that users name. */
  public enum Kind {
    IMAGE("image", ImageId.PREFIX),
    SNAPSHOT("snapshot", SnapshotId.PREFIX),
    KEY("key", KeyId.PREFIX),
    JOB("job", CopyJobId.PREFIX),
    /**
     * An operation. An id prefix matches only running operations; finished ones need the full id.
     */
    OPERATION("operation", CopyJobId.PREFIX);

    private static final int RANDOM_CHARACTERS = 20;
    private static final int MIN_RANDOM_CHARACTERS = 8;

    private final String noun;
    private final String prefix;

    Kind(String noun, String prefix) {
      this.noun = noun;
      this.prefix = prefix;
    }

    private boolean hasNames() {
      return this != JOB && this != OPERATION;
    }

    /**
     * Whether the text looks like a whole or abbreviated id of this kind: its prefix, such as
     * {@code m-} for images, followed by lower-case letters and digits.
     */
    public boolean hasIdForm(String text) {
      return text.matches(prefix + "[a-z0-9]{1,32}");
    }

    /**
     * Whether the text is accepted as an abbreviated id. A short text such as {@code m-db} is not:
     * it could be the name of a deleted image, and would then select an unrelated image whose id
     * starts that way.
     */
    public boolean mayBeIdPrefix(String text) {
      return hasIdForm(text)
          && (!hasNames() || text.length() >= prefix.length() + MIN_RANDOM_CHARACTERS);
    }

    /** Whether the text is a complete id, as opposed to an id prefix or a name. */
    public boolean isFullId(String text) {
      return hasIdForm(text) && text.length() == prefix.length() + RANDOM_CHARACTERS;
    }
  }

  /**
   * Resolves a name or an id prefix to an id. A complete id is returned without asking the
   * coordinator, unless a region is given.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if no object matches, or {@code USAGE} if several
   *     do
   */
  public String id(Kind kind, String nameOrId, Optional<String> region)
      throws IOException, InterruptedException, CommandFailure {
    return kind.isFullId(nameOrId) && region.isEmpty()
        ? nameOrId
        : find(kind, nameOrId, region).id();
  }

  /**
   * Looks up an image. If it is found by name, the result also includes its copies in all regions,
   * and any warning about its version.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if no image matches, or {@code USAGE} if several
   *     do
   */
  public ImageFound image(String nameOrId, Optional<String> region)
      throws IOException, InterruptedException, CommandFailure {
    return find(Kind.IMAGE, nameOrId, region).as(ImageFound.class);
  }

  /**
   * Returns the id of the snapshot to delete, given its name or id prefix. Other lookups prefer a
   * usable original to copies and lost snapshots of the same name; this one fails if several match.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if no snapshot matches, or {@code USAGE} if
   *     several do
   */
  public String idOfSnapshotToDelete(String nameOrId, Optional<String> region)
      throws IOException, InterruptedException, CommandFailure {
    return Kind.SNAPSHOT.isFullId(nameOrId) && region.isEmpty()
        ? nameOrId
        : find(Kind.SNAPSHOT, nameOrId, region, UnaryOperator.identity()).id();
  }

  /**
   * Resolves the value of {@code --base} to the id of the older version that a transfer reuses.
   * Finished objects are preferred, because a repeated import would otherwise find its own
   * unfinished image.
   *
   * @param isRepeated whether the user may be repeating an earlier request. If so, a failed lookup
   *     returns empty, because the older version may have been deleted since
   * @throws CommandFailure with {@code NOT_FOUND} if no object matches, or {@code USAGE} if several
   *     do; never for a repeated request
   */
  public Optional<String> idOfBase(Kind kind, String nameOrId, String region, boolean isRepeated)
      throws IOException, InterruptedException, CommandFailure {
    try {
      UnaryOperator<List<SnapshotJson>> preferAvailable =
          snapshots ->
              preferUsableOriginals(
                  filterOrAll(
                      snapshots, snapshot -> snapshot.status() == SnapshotJson.Status.AVAILABLE));
      return Optional.of(find(kind, nameOrId, Optional.of(region), preferAvailable).id());
    } catch (CommandFailure | RestFailure e) {
      if (isRepeated && (e instanceof CommandFailure || ((RestFailure) e).isClientError())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Looks up an object by its id, id prefix or name.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if none matches, or {@code USAGE} if several do
   */
  public ResolvedResource find(Kind kind, String nameOrId, Optional<String> region)
      throws IOException, InterruptedException, CommandFailure {
    return find(kind, nameOrId, region, ResourceResolver::preferUsableOriginals);
  }

  private ResolvedResource find(
      Kind kind,
      String nameOrId,
      Optional<String> region,
      UnaryOperator<List<SnapshotJson>> snapshotSelector)
      throws IOException, InterruptedException, CommandFailure {
    if (!NAME_PATTERN.matcher(nameOrId).matches()) {
      throw notFound(kind, nameOrId, region);
    }
    Optional<ResolvedResource> byId =
        kind.hasIdForm(nameOrId) ? findById(kind, nameOrId) : Optional.empty();
    if (byId.isPresent()) {
      requireRegion(kind, byId.get(), region);
      return byId.get();
    }
    List<ResolvedResource> nameMatches = findByName(kind, nameOrId, region, snapshotSelector);
    if (!nameMatches.isEmpty()) {
      requireNoIdBeginsWith(kind, nameOrId);
    }
    List<ResolvedResource> matches =
        nameMatches.isEmpty() ? findByIdPrefix(kind, nameOrId, region) : nameMatches;
    if (matches.isEmpty()) {
      throw notFound(kind, nameOrId, region);
    }
    if (matches.size() > 1) {
      throw CommandFailure.usage(ambiguityMessage(kind, nameOrId, matches));
    }
    return matches.get(0);
  }

  /**
   * Fails if the name that the user typed is also the prefix of an object's id. Otherwise the
   * holder of a restricted access key could name an image like an abbreviated id, and commands that
   * use this abbreviation would act on the wrong image.
   *
   * @throws CommandFailure with {@code USAGE} if an id starts with the name
   */
  public void requireNoIdBeginsWith(Kind kind, String name)
      throws IOException, InterruptedException, CommandFailure {
    List<ResolvedResource> matches = findByIdPrefix(kind, name, Optional.empty());
    if (!matches.isEmpty()) {
      throw CommandFailure.usage(
          "\"%s\" is a name, and also the beginning of the id %s; use a whole id"
              .formatted(name, matches.get(0).id()));
    }
  }

  private static CommandFailure notFound(Kind kind, String nameOrId, Optional<String> region) {
    String where = region.map(id -> " in region " + id).orElse("");
    String advice =
        kind == Kind.JOB
            ? "an archived job needs its whole id, as does another account's; for recent jobs"
            : "to see all";
    String sharingHint =
        nameOrId.contains("/") && kind == Kind.IMAGE
            ? " (if it is not shared, an administrator can manage it as: %s --account %s)"
                .formatted(
                    nameOrId.substring(nameOrId.indexOf('/') + 1), nameOrId.split("/", -1)[0])
            : "";
    return CommandFailure.notFound(
            "no %s \"%s\"%s%s".formatted(kind.noun, nameOrId, where, sharingHint))
        .with(Remedy.of(advice, kind.noun + " list"));
  }

  private Optional<ResolvedResource> findById(Kind kind, String id)
      throws IOException, InterruptedException {
    try {
      return Optional.of(
          switch (kind) {
            case IMAGE -> ResolvedResource.of(client.call(ImageApi.GET_IMAGE.of(id)));
            case SNAPSHOT -> ResolvedResource.of(client.call(ImageApi.GET_SNAPSHOT.of(id)));
            case KEY -> ResolvedResource.of(client.call(KeyApi.GET_KEY.of(id)));
            case JOB -> ResolvedResource.of(client.call(JobApi.GET_JOB.of(id)));
            case OPERATION -> ResolvedResource.of(client.call(JobApi.GET_OPERATION.of(id)));
          });
    } catch (RestFailure e) {
      // "Not found" is final only for a whole id. Other text may still be an id prefix or a name.
      if (!e.isNotFound() || kind.isFullId(id)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static void requireRegion(Kind kind, ResolvedResource resource, Optional<String> region)
      throws CommandFailure {
    if (region.isPresent() && !region.get().equals(resource.region())) {
      throw CommandFailure.notFound(
          "%s %s is in region %s, not in %s"
              .formatted(kind.noun, resource.id(), resource.region(), region.get()));
    }
  }

  private List<ResolvedResource> findByName(
      Kind kind,
      String name,
      Optional<String> region,
      UnaryOperator<List<SnapshotJson>> snapshotSelector)
      throws IOException, InterruptedException {
    return switch (kind) {
      case IMAGE -> lookUpImage(name, region);
      case SNAPSHOT -> {
        List<SnapshotJson> nameMatches =
            client
                .call(ImageApi.LIST_SNAPSHOTS, filterFor(region).search(name))
                .snapshots()
                .stream()
                .filter(snapshot -> snapshot.name().equals(name))
                .toList();
        yield snapshotSelector.apply(nameMatches).stream().map(ResolvedResource::of).toList();
      }
      case KEY ->
          client.call(KeyApi.LIST_KEYS, filterFor(region)).keys().stream()
              .filter(key -> isNamed(key, name))
              .map(ResolvedResource::of)
              .toList();
      case JOB, OPERATION -> List.of();
    };
  }

  private List<ResolvedResource> lookUpImage(String name, Optional<String> region)
      throws IOException, InterruptedException {
    try {
      ImageLookup query = new ImageLookup(Optional.of(name), region);
      return List.of(ResolvedResource.of(client.call(VersionApi.LOOK_UP_IMAGE, query)));
    } catch (RestFailure e) {
      // Return no match for an unknown name, so that the caller tries it as an id prefix. Rethrow
      // other errors, whose messages tell the user which versions or regions exist.
      if (e.is(RefusalReason.NO_SUCH_IMAGE)) {
        return List.of();
      }
      throw e;
    }
  }

  private static boolean isNamed(KeyJson key, String name) {
    return key.name().equals(name)
        || key.aliases().contains(name)
        || key.aliases().contains("alias/" + name);
  }

  private static List<SnapshotJson> preferUsableOriginals(List<SnapshotJson> snapshots) {
    List<SnapshotJson> usable =
        filterOrAll(snapshots, snapshot -> snapshot.status() != SnapshotJson.Status.LOST);
    return filterOrAll(usable, snapshot -> snapshot.sourceSnapshotId().isEmpty());
  }

  /** Returns the snapshots that match, or all if none does. */
  private static List<SnapshotJson> filterOrAll(
      List<SnapshotJson> snapshots, Predicate<SnapshotJson> condition) {
    List<SnapshotJson> matching = snapshots.stream().filter(condition).toList();
    return matching.isEmpty() ? snapshots : matching;
  }

  private List<ResolvedResource> findByIdPrefix(Kind kind, String nameOrId, Optional<String> region)
      throws IOException, InterruptedException {
    if (!kind.mayBeIdPrefix(nameOrId)) {
      return List.of();
    }
    ListFilter regionFilter = filterFor(region);
    ListFilter search = regionFilter.search(nameOrId);
    Stream<ResolvedResource> candidates =
        switch (kind) {
          case IMAGE ->
              client.call(ImageApi.LIST_IMAGES, search).images().stream().map(ResolvedResource::of);
          case SNAPSHOT ->
              client.call(ImageApi.LIST_SNAPSHOTS, search).snapshots().stream()
                  .map(ResolvedResource::of);
          case KEY ->
              client.call(KeyApi.LIST_KEYS, regionFilter).keys().stream().map(ResolvedResource::of);
          case JOB ->
              client.call(JobApi.LIST_JOBS, search).jobs().stream().map(ResolvedResource::of);
          case OPERATION ->
              client.call(JobApi.LIST_OPERATIONS, regionFilter).operations().stream()
                  .map(ResolvedResource::of);
        };
    return candidates.filter(resource -> resource.id().startsWith(nameOrId)).toList();
  }

  private static ListFilter filterFor(Optional<String> region) {
    return region.map(ListFilter.NONE::region).orElse(ListFilter.NONE);
  }

  private static String ambiguityMessage(
      Kind kind, String nameOrId, List<ResolvedResource> matches) {
    Instant now = Instant.now();
    return "\"%s\" means %d %ss; use one of these ids:"
            .formatted(nameOrId, matches.size(), kind.noun)
        + "\n  "
        + String.join(
            "\n  ", ShortList.lines(matches.stream().map(resource -> resource.line(now)).toList()))
        + (ShortList.isLong(matches) ? "; '%s list' shows all".formatted(kind.noun) : "");
  }
}
