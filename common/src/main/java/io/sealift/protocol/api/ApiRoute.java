package io.sealift.protocol.api;

/**
 * An operation of the REST API. The coordinator serves it, and the command line calls it.
 *
 * @param <Q> the request: the body of a POST, and otherwise the query
 * @param <A> the answer
 * @param path the URL path template, in which parameters start with a colon
 * @param repeatable whether a client may send the request again when it got no answer
 */
@SuppressWarnings("UnusedTypeParameter") // Q makes the compiler check the request's type.
public record ApiRoute<Q, A>(
    String method, String path, Class<A> responseType, boolean repeatable) {
  public static <Q, A> ApiRoute<Q, A> get(String path, Class<A> responseType) {
    return new ApiRoute<>("GET", path, responseType, true);
  }

  /**
   * Declares an idempotent POST, which a client may retry, for example because it has a request
   * token.
   */
  public static <Q, A> ApiRoute<Q, A> post(String path, Class<A> responseType) {
    return new ApiRoute<>("POST", path, responseType, true);
  }

  public static <Q, A> ApiRoute<Q, A> postOnce(String path, Class<A> responseType) {
    return new ApiRoute<>("POST", path, responseType, false);
  }

  /** Declares a DELETE that a client may retry, because it also succeeds if its object is gone. */
  static <Q, A> ApiRoute<Q, A> repeatableDelete(String path, Class<A> responseType) {
    return new ApiRoute<>("DELETE", path, responseType, true);
  }

  /**
   * Declares a DELETE that a client must not retry, because the retry may fail with "not found".
   */
  static <Q, A> ApiRoute<Q, A> delete(String path, Class<A> responseType) {
    return new ApiRoute<>("DELETE", path, responseType, false);
  }

  /**
   * Returns this route with its path parameters, such as {@code :jobId}, replaced by the ids in
   * order.
   *
   * @throws IllegalArgumentException if an id has no parameter to fill, or has a character such as
   *     {@code /} that could lead to another route
   */
  public ApiRoute<Q, A> of(Object... ids) {
    String resolvedPath = path;
    for (Object id : ids) {
      if (!resolvedPath.contains(":") || !id.toString().matches("[A-Za-z0-9_-]+")) {
        throw new IllegalArgumentException("%s does not take the id \"%s\"".formatted(path, id));
      }
      resolvedPath = resolvedPath.replaceFirst(":\\w+", id.toString());
    }
    return new ApiRoute<>(method, resolvedPath, responseType, repeatable);
  }

  /** Returns the dry run of this route, which must be one that changes the cluster state. */
  public ApiRoute<Q, ConsequenceList> dryRun() {
    return new ApiRoute<>(method, path, ConsequenceList.class, true);
  }

  public boolean isDryRun() {
    return responseType == ConsequenceList.class;
  }

  /** The action's name in the audit log and in permissions, as {@code GET /v1/images}. */
  @Override
  public String toString() {
    return method + " " + path;
  }
}
