package io.sealift.agent.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.DataKey;
import io.sealift.model.StoreId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class CacheKeyLoaderTest extends WithHostService {
  /** Returns a public value that differs for each key. */
  private List<String> identityOfKey() {
    try (DataKey snapshotKey = DataKey.takeOwnershipOf(new byte[DataKey.LENGTH]);
        DataKey fileKey = service.cacheKey().orElseThrow().fileKey(snapshotKey)) {
      return fileKey.signer().verifier().encoded();
    }
  }

  @Test
  void theKeySurvivesARestart() throws Exception {
    List<String> before = identityOfKey();
    restart();

    assertThat(identityOfKey()).isEqualTo(before);
  }

  @Test
  void agentsThatStartedTogetherShareOneKey() throws Exception {
    List<String> ofFirst = identityOfKey();
    service.close();
    Path key = state().resolve("key.json");
    Path hidden = Files.move(key, directory.resolve("hidden"));
    agent = "agent-2";
    start();
    join();
    assertThat(Files.mismatch(state().resolve("key.json"), hidden)).isNotNegative();
    Files.move(hidden, key);

    assertThat(identityOfKey()).isEqualTo(ofFirst);
  }

  @Test
  void theKeyOfAnotherStoreIsNotUsed() throws Exception {
    store = new StoreId("st-2");
    restart();

    assertThat(service.cacheKey()).isEmpty();
  }
}
