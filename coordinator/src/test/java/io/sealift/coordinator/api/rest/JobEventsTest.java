package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.BOB;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
final class JobEventsTest {
  private static final String PATH = "/v1/jobs/j-one/events";
  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api =
        new ApiFixture(
            directory, ApiFixture.limited(50, 3, Duration.ofSeconds(5), Duration.ofSeconds(3)));
    job(JobState.RUNNING, new TargetState.Waiting(NOW));
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private void job(JobState state, TargetState target) {
    api.cluster.job("j-one", ALICE, JobKind.COPY, state, target);
  }

  @Test
  void eachChangeIsToldAndTheLastOneEndsTheStream() throws Exception {
    try (Follower follower = new Follower()) {
      assertThat(follower.next().path("targets").path(0).path("state").asText())
          .isEqualTo("WAITING");
      job(JobState.RUNNING, new TargetState.Creating(NOW));
      follower.awaitState("CREATING");
      job(JobState.SUCCEEDED, new TargetState.Available(NOW, 0));
      JsonNode last = follower.awaitState("AVAILABLE");
      assertThat(last.path("state").asText()).isEqualTo("SUCCEEDED");
      assertThat(last.path("targets").path(0).path("progress").asInt()).isEqualTo(100);
      assertThat(follower.rest()).isEmpty();
    }
  }

  @Test
  @Tag("gate")
  void whatDoesNotChangeIsToldEachSecond() throws Exception {
    try (Follower follower = new Follower()) {
      JsonNode first = follower.next();
      long start = System.nanoTime();
      // Longer than the idle timeout: the stream keeps its connection.
      for (int i = 0; i < 4; i++) {
        assertThat(follower.next()).isEqualTo(first);
      }
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .isBetween(Duration.ofSeconds(2), Duration.ofSeconds(10));
    }
  }

  @Test
  void aWaitForAJobEndsWithTheJob() {
    CopyJobId id = new CopyJobId("j-one");
    CompletionStage<Boolean> ended = api.waiter.jobEnded(id, Duration.ofHours(1));
    assertThat(api.waiter.jobEnded(id, Duration.ofMillis(1)).toCompletableFuture().join())
        .isFalse();

    job(JobState.SUCCEEDED, new TargetState.Available(NOW, 0));
    api.waiter.onEntity(api.replica.read(state -> state.job(id)).orElseThrow());

    assertThat(ended.toCompletableFuture().join()).isTrue();
  }

  @Test
  void onlyItsAccountWaitsForAJobAndOnlyBriefly() throws Exception {
    assertThat(api.get("/v1/jobs/j-one?waitMillis=20").text()).contains("RUNNING");
    assertThat(api.get(ApiFixture.BOB_KEY, "/v1/jobs/j-one?waitMillis=20").status()).isEqualTo(404);
    assertThat(api.get("/v1/jobs/j-one?waitMillis=1001").text()).contains("must be 0 to 1000");
  }

  @Test
  void anEndedJobIsToldOnce() throws Exception {
    job(JobState.CANCELLED, new TargetState.Cancelled(NOW, 0));
    try (Follower follower = new Follower()) {
      assertThat(follower.next().path("state").asText()).isEqualTo("CANCELLED");
      assertThat(follower.rest()).isEmpty();
    }
  }

  @Test
  void aJobThatIsForgottenEndsItsStream() throws Exception {
    try (Follower follower = new Follower()) {
      follower.next();
      api.replica.apply("job/j-one", null);
      assertThat(follower.rest()).hasSizeLessThan(5);
    }
  }

  @Test
  void anAccountHasOnlySoManyStreamsAndClosedOnesMakeRoom() throws Exception {
    JobState ended = JobState.CANCELLED;
    api.cluster.job("j-bobs", BOB, JobKind.COPY, ended, new TargetState.Cancelled(NOW, 0));
    try (Follower follower = new Follower()) {
      follower.next();
      assertThat(api.get("/v1/jobs/j-one/events").status()).isEqualTo(503);
      assertThat(api.get(ApiFixture.BOB_KEY, "/v1/jobs/j-bobs/events").status()).isEqualTo(200);
    }
    job(JobState.SUCCEEDED, new TargetState.Available(NOW, 0));
    int status = 503;
    for (int i = 0; i < 500 && status == 503; i++) {
      status = api.get("/v1/jobs/j-one/events").status();
    }
    assertThat(status).isEqualTo(200);
  }

  @Test
  void aStreamEndsWhenTheAccessKeyThatSignedForItIsDisabled() throws Exception {
    try (Follower follower = new Follower()) {
      follower.next();
      disableAlice();
      assertThat(follower.rest()).hasSizeLessThan(5);
    }
  }

  @Test
  void aStreamEndsWithTheTokenThatAskedForItAndWithTheTokensKey() throws Exception {
    String token = api.post("/v1/tokens", "{\"validitySeconds\":60}").json().path("token").asText();
    Map<String, String> headers = Map.of("authorization", "Bearer " + token);
    try (Follower follower = new Follower(headers)) {
      follower.next();
      api.now = NOW.plusSeconds(60);
      assertThat(follower.rest()).hasSizeLessThan(5);
    }
    api.now = NOW;
    try (Follower follower = new Follower(headers)) {
      follower.next();
      disableAlice();
      assertThat(follower.rest()).hasSizeLessThan(5);
    }
  }

  private void disableAlice() {
    api.account(ALICE, AccountRole.OPERATOR, new AccessKey("ak-other", "another-secret"));
  }

  private final class Follower implements AutoCloseable {
    private final HttpResponse<InputStream> response;
    private final BufferedReader lines;

    Follower() throws IOException, InterruptedException {
      this(api.signed(ApiFixture.ALICE_KEY, "GET", PATH, new byte[0]));
    }

    Follower(Map<String, String> headers) throws IOException, InterruptedException {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + api.port + PATH));
      headers.forEach((name, value) -> {
        if (!name.equals("host")) {
          request.header(name, value);
        }
      });
      response = api.client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
      assertThat(response.statusCode()).isEqualTo(200);
      assertThat(response.headers().firstValue("content-type")).contains("text/event-stream");
      lines = new BufferedReader(new InputStreamReader(response.body(), UTF_8));
    }

    JsonNode next() throws IOException {
      assertThat(lines.readLine()).isEqualTo("event: job");
      JsonNode job = StrictJson.mapper().readTree(lines.readLine().substring("data: ".length()));
      assertThat(lines.readLine()).isEmpty();
      return job;
    }

    JsonNode awaitState(String state) throws IOException {
      JsonNode job = next();
      while (!job.path("targets").path(0).path("state").asText().equals(state)) {
        job = next();
      }
      return job;
    }

    List<String> rest() throws IOException {
      List<String> rest = new ArrayList<>();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        rest.add(line);
      }
      return rest;
    }

    @Override
    public void close() throws IOException {
      response.body().close();
    }
  }
}
