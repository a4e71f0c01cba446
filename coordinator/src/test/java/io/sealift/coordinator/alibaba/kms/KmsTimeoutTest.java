package io.sealift.coordinator.alibaba.kms;

import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.FakeEngine;
import io.sealift.coordinator.api.RpcClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class KmsTimeoutTest {
  @Test
  void aKeyChangeThatNoAgentAnswersIsAnOutageAndNoInternalError(@TempDir Path directory)
      throws Exception {
    try (ApiFixture api = new ApiFixture(directory)) {
      api.engine.decides((account, command) -> FakeEngine.accepted("j-1"));

      RpcClient.assertRefused(
          new RpcClient(api).getSigned("CreateKey", "Version", "2016-01-20", "RegionId", "east"),
          503,
          "ServiceUnavailableTemporary");
    }
  }
}
