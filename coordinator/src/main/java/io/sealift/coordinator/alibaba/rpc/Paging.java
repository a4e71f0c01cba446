package io.sealift.coordinator.alibaba.rpc;

import io.sealift.model.SortedLists;
import java.util.List;
import java.util.function.Function;

/** Splits lists into pages, which clients request by number or by token. */
public final class Paging {
  private static final int MAX_PAGE_NUMBER = 1_000_000;
  private static final int MAX_PAGE_SIZE = 100;

  private Paging() {}

  /**
   * One page of a list.
   *
   * @param head the paging fields of the response, such as {@code PageNumber} and {@code PageSize}
   */
  public record Page<T>(List<T> items, ResponseFields head) {
    /**
     * Builds the response for this page. Each item is converted by {@code toFields}, and the list
     * is nested under the two given field names: {@code "names":{"name":[…]}}.
     */
    public ResponseFields list(
        String listName, String itemName, Function<T, ResponseFields> toFields) {
      return head.list(listName, itemName, items.stream().map(toFields));
    }
  }

  /**
   * Returns the page that {@code PageNumber} and {@code PageSize} select.
   *
   * @throws RpcException with {@code InvalidParameter} if either is out of range
   */
  public static <T> Page<T> byNumber(RpcParameters parameters, List<T> items) {
    int number = parameters.number("PageNumber", 1, MAX_PAGE_NUMBER).orElse(1);
    int size = parameters.number("PageSize", 1, MAX_PAGE_SIZE).orElse(10);
    int from = (int) Math.min(items.size(), (number - 1L) * size);
    int to = Math.min(items.size(), from + size);
    return new Page<>(
        List.copyOf(items.subList(from, to)),
        new ResponseFields()
            .put("TotalCount", items.size())
            .put("PageNumber", number)
            .put("PageSize", size));
  }

  public static boolean isByToken(RpcParameters parameters) {
    return parameters.text("MaxResults").isPresent() || parameters.text("NextToken").isPresent();
  }

  /**
   * Returns the page that the request selects, either with {@code NextToken} and {@code MaxResults}
   * or with {@code PageNumber} and {@code PageSize}.
   *
   * @param scope identifies the list; tokens of other lists are refused
   * @param sortKey returns an item's sort key
   */
  public static <T> Page<T> byTokenOrNumber(
      RpcParameters parameters, String scope, List<T> items, Function<T, PageToken> sortKey) {
    if (!isByToken(parameters)) {
      return byNumber(parameters, items);
    }
    int maxResults = parameters.number("MaxResults", 1, MAX_PAGE_SIZE).orElse(10);
    Page<T> page = byToken(parameters, scope, items, sortKey, maxResults);
    return new Page<>(
        page.items(), new ResponseFields().put("TotalCount", items.size()).plus(page.head()));
  }

  /**
   * Returns at most {@code maxResults} items after {@code NextToken}. This works even if the last
   * item of the previous page was deleted.
   *
   * @param scope identifies the list; tokens of other lists are refused
   * @param items the complete list, sorted by the key that {@code sortKey} returns
   * @throws RpcException with {@code InvalidParameter} if the token is not one of this list
   */
  public static <T> Page<T> byToken(
      RpcParameters parameters,
      String scope,
      List<T> items,
      Function<T, PageToken> sortKey,
      int maxResults) {
    int from =
        parameters
            .text("NextToken")
            .map(token -> indexAfter(PageToken.decode(scope, token), items, sortKey))
            .orElse(0);
    int to = Math.min(items.size(), from + maxResults);
    String nextToken = to < items.size() ? sortKey.apply(items.get(to - 1)).encode(scope) : "";
    return new Page<>(
        List.copyOf(items.subList(from, to)), new ResponseFields().put("NextToken", nextToken));
  }

  private static <T> int indexAfter(PageToken last, List<T> items, Function<T, PageToken> sortKey) {
    return SortedLists.firstIndexMatching(items, item -> sortKey.apply(item).compareTo(last) > 0);
  }
}
