package io.sealift.coordinator.alibaba.rpc;

import io.sealift.model.SortedLists;
import java.util.List;
import java.util.function.Function;

/** Splits lists into pages, which clients request by number or by token. */
public final class Paging {
  private static final int MAX_PAGE = 1_000_000;
  private static final int MAX_SIZE = 100;

  private Paging() {}

  /**
   * One page of a list.
   *
   * @param head the paging fields of the response, such as {@code PageNumber} and {@code PageSize}
   */
  public record Page<T>(List<T> items, ResponseFields head) {
    /**
     * Builds the response for this page. Each item is converted by {@code shown}, and the list is
     * nested under the two given field names: {@code "names":{"name":[…]}}.
     */
    public ResponseFields list(String names, String name, Function<T, ResponseFields> shown) {
      return head.list(names, name, items.stream().map(shown));
    }
  }

  /**
   * Returns the page that {@code PageNumber} and {@code PageSize} select.
   *
   * @throws RpcException with {@code InvalidParameter} if either is out of range
   */
  public static <T> Page<T> byNumber(RpcParameters parameters, List<T> all) {
    int number = parameters.number("PageNumber", 1, MAX_PAGE).orElse(1);
    int size = parameters.number("PageSize", 1, MAX_SIZE).orElse(10);
    int from = (int) Math.min(all.size(), (number - 1L) * size);
    int to = Math.min(all.size(), from + size);
    return new Page<>(
        List.copyOf(all.subList(from, to)),
        new ResponseFields()
            .put("TotalCount", all.size())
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
   * @param place returns an item's sort key
   */
  public static <T> Page<T> byTokenOrNumber(
      RpcParameters parameters, String scope, List<T> all, Function<T, PageToken> place) {
    if (!isByToken(parameters)) {
      return byNumber(parameters, all);
    }
    int most = parameters.number("MaxResults", 1, MAX_SIZE).orElse(10);
    Page<T> page = byToken(parameters, scope, all, place, most);
    return new Page<>(
        page.items(), new ResponseFields().put("TotalCount", all.size()).plus(page.head()));
  }

  /**
   * Returns at most {@code most} items after {@code NextToken}. This works even if the last item of
   * the previous page was deleted.
   *
   * @param scope identifies the list; tokens of other lists are refused
   * @param all the complete list, sorted by the key that {@code place} returns
   * @throws RpcException with {@code InvalidParameter} if the token is not one of this list
   */
  public static <T> Page<T> byToken(
      RpcParameters parameters, String scope, List<T> all, Function<T, PageToken> place, int most) {
    int from =
        parameters
            .text("NextToken")
            .map(token -> behind(PageToken.ofToken(scope, token), all, place))
            .orElse(0);
    int to = Math.min(all.size(), from + most);
    String next = to < all.size() ? place.apply(all.get(to - 1)).token(scope) : "";
    return new Page<>(
        List.copyOf(all.subList(from, to)), new ResponseFields().put("NextToken", next));
  }

  private static <T> int behind(PageToken last, List<T> all, Function<T, PageToken> place) {
    return SortedLists.firstIn(all, item -> place.apply(item).compareTo(last) > 0);
  }
}
