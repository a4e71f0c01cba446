package io.sealift.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.app.Sealift;
import io.sealift.client.ClusterFinder;
import io.sealift.client.report.CommandFailure;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.cluster.ClusterClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Runs commands of the program to their end, as a user with {@code SEALIFT_DIR} set does. */
public final class Terminal {

  private final Path outputs;
  private final Map<String, String> environment;

  /** A terminal where this cluster directory is named. */
  Terminal(Path outputs, Path clusterDirectory) {
    this(outputs, Map.of("SEALIFT_DIR", clusterDirectory.toString()));
  }

  /** A terminal with this environment. */
  public Terminal(Path outputs, Map<String, String> environment) {
    this.outputs = outputs;
    this.environment = Map.copyOf(environment);
  }

  /** How a command ended. */
  public record Ended(int exitCode, String out, String err) {
    /** Standard output as the one JSON object that it must be. */
    public JsonNode json() {
      return succeeded().result();
    }

    /** Fails the test unless the exit code is 0. */
    public Ended succeeded() {
      assertThat(exitCode).as("%s%s", out, err).isZero();
      return this;
    }

    /** The same of a command that may have ended badly. */
    public JsonNode result() {
      try {
        assertThat(out.strip().lines()).as("one line").hasSize(1);
        return StrictJson.mapper().readTree(out);
      } catch (IOException e) {
        throw new UncheckedIOException(out, e);
      }
    }
  }

  public Ended run(String... arguments) {
    try (SealiftProcess process = start(arguments)) {
      int code = process.awaitExit();
      return new Ended(code, process.out(), process.err());
    }
  }

  /** Runs with {@code --json}; it must end well. */
  public JsonNode json(String... arguments) {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.add("--json");
    return run(line.toArray(String[]::new)).json();
  }

  /** Runs with {@code --json} in this process, which costs less; it must end well. */
  public JsonNode here(String... arguments) {
    return runHere(Stream.concat(Stream.of(arguments), Stream.of("--json")).toArray(String[]::new))
        .json();
  }

  /** Runs in this process, well or not. */
  public Ended runHere(String... arguments) {
    return runHere(environment, "", arguments);
  }

  /** The same with this environment and standard input. */
  public static Ended runHere(Map<String, String> environment, String input, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Sealift.programFor(environment, new ByteArrayInputStream(input.getBytes(UTF_8)), arguments)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(arguments);
    return new Ended(code, out.toString(), err.toString());
  }

  /** Exports an image of a region, and compares it with the disk it came from. */
  public void assertExportIsSame(String imageId, String region, Path disk) {
    Path exported = outputs.resolve(imageId + ".raw");
    here("image", "export", imageId, "--region", region, "--output", exported.toString());
    DiskImages.assertSame(exported, disk);
    assertThat(exported.toFile().delete()).isTrue();
  }

  /** The same for an image that is on its way. A timeout shows the last error of the export. */
  void awaitExportIsSame(String image, String region, Path disk) {
    Path exported = outputs.resolve("awaited.raw");
    String[] export = {
      "image", "export", image, "-r", region, "-o", exported.toString(), "--force"
    };
    Awaitility.await("%s in %s".formatted(image, region))
        .atMost(ClusterClient.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> runHere(export).succeeded());
    DiskImages.assertSame(exported, disk);
  }

  public JsonNode get(String path) {
    return client().get(path);
  }

  /** A client of the cluster that this terminal's environment names now. */
  public ClusterClient client() {
    try {
      return new ClusterClient(
          new ClusterFinder(environment).find(Optional.empty(), Optional.empty()).settings());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } catch (CommandFailure e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns how many bytes the first target of a job has received. */
  JsonNode bytesTransferred(JsonNode job) {
    return get("/v1/jobs/" + job.path("jobId").asText()).requiredAt("/targets/0/bytesTransferred");
  }

  /** Starts a command. */
  public SealiftProcess start(String... arguments) {
    return SealiftProcess.start(outputs, environment, List.of(arguments));
  }
}
