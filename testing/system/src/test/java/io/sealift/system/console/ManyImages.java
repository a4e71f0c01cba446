package io.sealift.system.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Route;
import io.sealift.system.cluster.ClusterClient;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers a browser's request for a list of images as a server would that has ten thousand, by name
 * in the order of their numbers. Belongs to the test's thread.
 */
final class ManyImages {
  static final String REQUESTS = "**/v1/images?*";
  private static final int COUNT = 10_000;
  private static final Pattern PAGE = Pattern.compile("offset=(\\d+)&limit=(\\d+)");

  private final JsonNode one;
  private String name = "web";

  /** Many like this one. */
  ManyImages(JsonNode one) {
    this.one = one;
  }

  /** What every name begins with from now on. */
  void rename(String beginning) {
    name = beginning;
  }

  void answer(Route route) {
    String asked = route.request().url();
    Matcher page = PAGE.matcher(asked);
    if (!page.find()) {
      throw new IllegalArgumentException("no page is asked for: " + asked);
    }
    int offset = Integer.parseInt(page.group(1));
    int end = Math.min(COUNT, offset + Integer.parseInt(page.group(2)));
    ObjectNode list = ClusterClient.object().put("total", COUNT);
    list.putArray("images");
    for (int i = offset; i < end; i++) {
      int number = asked.contains("order=nameDescending") ? COUNT - 1 - i : i;
      ObjectNode image = one.deepCopy();
      image.put("imageId", "m-" + number).put("name", "%s-%d".formatted(name, number));
      list.withArray("images").add(image);
    }
    answer(route, list);
  }

  /** Answers with this. */
  static void answer(Route route, JsonNode json) {
    route.fulfill(
        new Route.FulfillOptions()
            .setStatus(200)
            .setHeaders(Map.of("content-type", "application/json"))
            .setBody(json.toString()));
  }
}
