package io.sealift.coordinator.alibaba.rpc;

import io.sealift.copy.SortedLists;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Splits lists into pages, which clients request by number or by token. */
public final class Paging {
  private static final int MAX_PAGE = 1_000_000;
  private static final int MAX_SIZE = 100;

  private Paging() {}

  /**
   * One page of a list.
   *
   * @param total number of items on all pages
   */
  public record NumberedPage<T>(List<T> items, int number, int size, int total) {
    /** Returns the response fields that describe the page. */
    public Fields head() {
      return new Fields().put("TotalCount", total).put("PageNumber", number).put("PageSize", size);
    }
  }

  /** Returns the page that {@code PageNumber} and {@code PageSize} select. */
  public static <T> NumberedPage<T> numbered(RpcParameters parameters, List<T> all) {
    int number = parameters.number("PageNumber", 1, MAX_PAGE).orElse(1);
    int size = parameters.number("PageSize", 1, MAX_SIZE).orElse(10);
    int from = (int) Math.min(all.size(), (number - 1L) * size);
    int to = Math.min(all.size(), from + size);
    return new NumberedPage<>(List.copyOf(all.subList(from, to)), number, size, all.size());
  }

  public static boolean isByToken(RpcParameters parameters) {
    return parameters.text("MaxResults").isPresent() || parameters.text("NextToken").isPresent();
  }

  /** Returns at most {@code MaxResults} items after {@code NextToken}. */
  public static <T> Page<T> byToken(
      RpcParameters parameters, String scope, List<T> all, Function<T, PageToken> place) {
    int most = parameters.number("MaxResults", 1, MAX_SIZE).orElse(10);
    return following(parameters, scope, all, place, most);
  }

  /** Part of a list, and the token for the next part. */
  public record Page<T>(List<T> items, Optional<String> nextToken) {}

  /**
   * Returns at most {@code most} items after {@code NextToken}. This works even if the last item of
   * the previous part was deleted.
   *
   * @param scope identifies the list; tokens of other lists are refused
   * @param all the complete list, sorted by place
   */
  public static <T> Page<T> following(
      RpcParameters parameters, String scope, List<T> all, Function<T, PageToken> place, int most) {
    int from =
        parameters
            .text("NextToken")
            .map(token -> behind(PageToken.ofToken(scope, token), all, place))
            .orElse(0);
    int to = Math.min(all.size(), from + most);
    List<T> items = List.copyOf(all.subList(from, to));
    return new Page<>(
        items,
        to < all.size()
            ? Optional.of(place.apply(all.get(to - 1)).token(scope))
            : Optional.empty());
  }

  private static <T> int behind(PageToken last, List<T> all, Function<T, PageToken> place) {
    return SortedLists.firstIn(all, item -> place.apply(item).compareTo(last) > 0);
  }
}
