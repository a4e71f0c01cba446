package io.sealift.benchmark.product;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/**
 * Measures a whole copy job with or without a scrub of its source region. The scrub starts before
 * the copy, so it has its full default rate.
 */
public record ScrubbedCopy(SourceImage source, ApiCopy copy, boolean scrubs) implements Case {
  /** Returns the name in the table. */
  public static String nameOf(boolean scrubs) {
    return "Sealift resealed, scrub " + (scrubs ? "running" : "off");
  }

  @Override
  public String name() {
    return nameOf(scrubs);
  }

  @Override
  public int warmUps() {
    return copy.warmUps() / 2;
  }

  @Override
  public void warmUp() throws IOException, InterruptedException, TimeoutException {
    copy.warmUp();
  }

  @Override
  public Sample run() throws IOException, InterruptedException, TimeoutException {
    scrub(scrubs);
    try {
      return copy.run();
    } finally {
      scrub(false);
    }
  }

  private void scrub(boolean runs) throws IOException, InterruptedException, TimeoutException {
    BenchCluster cluster = source.cluster();
    ObjectNode body = StrictJson.mapper().createObjectNode();
    body.putArray("regions").add(BenchCluster.SOURCE.toString());
    body.putObject("change").put("scrubEverySeconds", runs ? 1 : 0);
    cluster.client().post("/v1/region-settings", body);
    cluster.await(
        "the scrub",
        () ->
            runs
                == cluster.client().get("/v1/regions", Map.of()).findValues("scrub").stream()
                    .anyMatch(scrub -> scrub.path("running").asBoolean()));
  }
}
