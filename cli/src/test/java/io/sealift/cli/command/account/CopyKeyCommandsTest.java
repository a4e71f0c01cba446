package io.sealift.cli.command.account;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.security.signature.AccessKey;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that work with a copy key, and those that do not. */
@Tag("gate")
class CopyKeyCommandsTest extends WithCoordinator {
  @Override
  protected List<String> regions() {
    return List.of("a", "b", "c");
  }

  private void use(String command) {
    key = MemoryCoordinator.ADMINISTRATOR;
    JsonNode made = json(command);
    key = new AccessKey(made.get("accessKeyId").asText(), made.get("accessKeySecret").asText());
  }

  @Test
  void itSubmitsFollowsAndCancelsCopies() {
    imported("web");
    use("account key-create alice --allow copy");
    json("image copy web --to b --wait");
    engine.hold("c");
    String job = json("image copy web --region a --to c").get("jobId").asText();

    assertThat(json("job show " + job).path("accessKeyId").asText()).isEqualTo(key.id());
    assertThat(run("job cancel " + job).exitCode()).isZero();
  }

  @Test
  void itNeitherReadsNorDeletes(@TempDir Path directory) {
    imported("web");
    use("account key-create alice --allow copy");

    assertEnded(
        run("image export web --output " + directory.resolve("web.raw")), 4, "may only copy");
    assertEnded(run("image delete web:1"), 4, "may only copy");
    assertEnded(run("image replicate web --to b"), 4, "may only copy");
  }

  @Test
  void aDryRunKeepsTheScope() {
    imported("web");
    use("account key-create alice --allow copy --region a,b");

    assertEnded(run("image copy web --to c --dry-run"), 4, "may only copy in a, b");
  }

  @Test
  void itSeesNoJobOutsideItsScope() {
    String job = copying("c");
    use("account key-create alice --allow copy --region a,b");

    assertThat(run("job show " + job).err()).contains("no ", job);
  }

  @Test
  void theListAndTheStatusUseTheSameWords() {
    use("account key-create alice --allow copy --image web --region a,b");
    assertThat(run("status").out()).contains("this key may only copy web in a, b");

    key = MemoryCoordinator.ADMINISTRATOR;
    assertThat(run("account list alice").out()).contains("copy web in a, b", "all rights");
  }

  @Test
  void disablingItNamesTheStoppedJobsAndTheFinishedCopies() {
    imported("web");
    use("account key-create alice --allow copy");
    String finished = json("image copy web --to b --wait").get("jobId").asText();
    engine.hold("c");
    String running = json("image copy web --region a --to c").get("jobId").asText();
    String stolen = key.id();
    key = MemoryCoordinator.ADMINISTRATOR;

    assertThat(run("account key-disable alice " + stolen).err())
        .contains("stopped its running jobs: " + running, "its finished copies stay: " + finished);
  }
}
