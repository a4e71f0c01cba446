package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.WithTransfers;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.TransferApi;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands that work with a seed key, and those that do not. */
@Tag("gate")
class SeedKeyCommandsTest extends WithTransfers {
  private static final String CREATE =
      "account key-create alice --allow seed --region a --image golden";

  private String file = "";

  @Override
  protected List<String> regions() {
    return List.of("a", "b");
  }

  /** Only region b has the version. */
  @BeforeEach
  void createVersionAndKey() throws IOException {
    file = disk("golden.raw", 4L * BLOCK, 0, 2).toString();
    String first = json("image import %s --region a".formatted(file)).get("imageId").asText();
    json("image copy golden --to b --wait");
    json("image delete " + first);
    use(CREATE);
  }

  private void use(String command) {
    key = MemoryCoordinator.ADMINISTRATOR;
    JsonNode made = json(command);
    key = new AccessKey(made.get("accessKeyId").asText(), made.get("accessKeySecret").asText());
  }

  @Test
  void itsSuccessorContinuesAnInterruptedSeed() {
    interruptAt(1);
    assertThat(run("image import " + file).exitCode()).isNotZero();
    var _ = Thread.interrupted();
    agent.fault = request -> 0;
    use("account key-rotate alice " + key.id());

    assertEnded(run("image import %s --name golden:1".formatted(file)), 0, "continuing golden:1");
    assertEnded(run("image import " + file), 0, "golden:1 is up to date");
    assertThat(run("status").out()).contains("this key may only seed golden in a");
  }

  @Test
  void anotherFileBecomesNoVersion() throws IOException {
    Path backdoor = disk("backdoor.raw", 4L * BLOCK, 1);

    assertEnded(importing(backdoor), 4, "a seed key cannot create one");
    assertEnded(run("image import %s --name other".formatted(backdoor)), 4, "may only seed");
    assertEnded(run("image import %s --region b".formatted(file)), 4, "may only seed");
    assertEnded(run("image import %s --wait".formatted(file)), 2, "a seed key cannot see releases");
  }

  @Test
  void itCannotEvenReadTheImageThatItHasBrought() {
    String image = json("image import " + file).get("imageId").asText();
    ApiClient client = client();

    assertEnded(run("image list"), 4, "may only seed");
    assertEnded(exporting(image, directory.resolve("out.raw")), 4, "may only seed");
    assertThatThrownBy(() -> client.call(TransferApi.DOWNLOAD_IMAGE.of(image)))
        .hasMessageContaining("may only seed");
    assertThatThrownBy(() -> client.call(AccountApi.CREATE_SIGN_IN_LINK))
        .hasMessageContaining("may only seed");
  }

  @Test
  void itCannotTouchTheImportOfANewVersion() throws IOException {
    ApiClient seeder = client();
    key = MemoryCoordinator.ALICE;
    interruptAt(1);
    assertThat(importing(disk("next.raw", 4L * BLOCK, 1)).exitCode()).isNotZero();
    var _ = Thread.interrupted();
    String job = json("job list --state running").findValue("jobId").asText();

    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> seeder.call(JobApi.GET_JOB.of(job)),
            () -> seeder.call(JobApi.CANCEL_JOB.of(job)),
            () -> seeder.call(TransferApi.UPLOAD_IMPORT.of(job)),
            () ->
                seeder.call(
                    TransferApi.COMPLETE_IMPORT.of(job),
                    new TransferApi.UploadComplete(List.of())))) {
      assertThatThrownBy(call).hasMessageContaining("there is no " + job);
    }
  }

  @Test
  void itMustNameItsRegionsAndImages() {
    key = MemoryCoordinator.ADMINISTRATOR;

    assertEnded(run(CREATE.replace(" --region a", "")), 4, "must name its regions and its images");
    assertEnded(
        run(CREATE.replace(" --image golden", "")), 4, "must name its regions and its images");
  }

  private ApiClient client() {
    return new ApiClient(
        new ClientSettings(URI.create(proxy.endpoint() + "/"), key), Duration.ofMinutes(1));
  }
}
