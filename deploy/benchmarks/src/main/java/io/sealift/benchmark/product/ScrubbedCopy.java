package io.sealift.benchmark.product;

import io.sealift.api.RegionApi;
import io.sealift.api.RegionApi.RegionsChange;
import io.sealift.api.RegionChange;
import io.sealift.api.RegionChangeBuilder;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Measures a whole copy job with or without a scrub of its source region. The scrub starts before
 * the copy, so it has its full default rate.
 */
public record ScrubbedCopy(SourceImage source, ApiCopy copy, boolean scrubs) implements Case {
  public static String nameOf(boolean scrubs) {
    return "Sealift, scrub " + (scrubs ? "running" : "off");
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
    RegionChange change =
        RegionChangeBuilder.builder().scrubEverySeconds(Optional.of(runs ? 1L : 0L)).build();
    cluster
        .client()
        .call(
            RegionApi.CHANGE_REGIONS,
            new RegionsChange(List.of(BenchCluster.SOURCE.value()), change));
    cluster.await(
        "the scrub",
        () ->
            runs
                == cluster.client().call(RegionApi.LIST_REGIONS).regions().stream()
                    .anyMatch(region -> region.scrub().running()));
  }
}
