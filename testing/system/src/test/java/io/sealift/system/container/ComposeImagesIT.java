package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.log.ExpectedErrors;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.ToStringConsumer;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;

/** Each image alone, without the settings and volumes of the cluster that has built it. */
@OnContainers
@ExpectedErrors(" tc.sealift/")
class ComposeImagesIT {
  @ParameterizedTest
  @CsvSource({"coordinator, SEALIFT_REGIONS", "region-agent, SEALIFT_AGENT_REGION"})
  void anImageWithoutSettingsNamesItsVariablesAndStops(
      String role, String variable, ComposeCluster cluster) {
    String image =
        cluster
            .compose("config", "--images")
            .lines()
            .filter(name -> name.startsWith("sealift/" + role + ":"))
            .findFirst()
            .orElseThrow();
    try (GenericContainer<?> container = new GenericContainer<>(image)) {
      ToStringConsumer output = new ToStringConsumer();
      container
          .withImagePullPolicy(name -> false)
          .withNetworkMode("none")
          .withLogConsumer(output)
          .withStartupCheckStrategy(
              new OneShotStartupCheckStrategy().withTimeout(Duration.ofMinutes(2)));

      assertThatThrownBy(container::start).isInstanceOf(ContainerLaunchException.class);

      Awaitility.await()
          .untilAsserted(() ->
              assertThat(output.toUtf8String())
                  .contains("is required (or set %s)".formatted(variable)));
    }
  }
}
