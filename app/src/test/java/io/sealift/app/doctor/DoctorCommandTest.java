package io.sealift.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.diagnosis.DiagnosticStateStore;
import io.sealift.app.Sealift;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.setup.ServerSetup;
import io.sealift.model.RegionId;
import io.sealift.operations.doctor.RecentLogBuffer;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.schedule.SystemRuntime;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The doctor on machines whose services do not run. */
class DoctorCommandTest {
  @TempDir Path work;
  private final Map<String, String> environment = new HashMap<>();

  private String failing(String... arguments) {
    StringWriter out = new StringWriter();
    environment.put("XDG_CONFIG_HOME", work.toString());
    assertThat(
            Sealift.programFor(environment, InputStream.nullInputStream(), arguments)
                .setOut(new PrintWriter(out))
                .execute(arguments))
        .isEqualTo(1);
    return out.toString();
  }

  private String ofAgent(String more) throws IOException {
    Files.writeString(
        work.resolve("region-agent.properties"),
        """
        agent.id=agent-a
        agent.region=south
        kafka.bootstrap-servers=127.0.0.1:1
        agent.store-directory=WORK/store
        agent.key-ring-directory=WORK
        log.audit-file=WORK/audit.jsonl
        """
            .concat(more)
            .replace("WORK", work.toString()));
    return failing(
        "doctor", "--dir", work.toString(), "--report", work.resolve("report").toString());
  }

  @Test
  void anEmptyMachineIsNotHealthy() {
    assertThat(failing("doctor", "--dir", work.toString(), "--json"))
        .contains("\"failed\":1", "found no site");
    assertThat(work).isEmptyDirectory();
  }

  @Test
  void eachFaultHasARemedyAndItsConsequencesAreNotChecked() throws IOException {
    assertThat(ofAgent("agent.block-port=2"))
        .containsPattern("FAILED +service .* does not listen\\s+remedy: start it")
        .containsPattern("FAILED +disk .*store does not exist")
        .containsPattern("FAILED +port .*Kafka.*refused")
        .containsPattern("not checked +packet-size")
        .contains("3 failed");
  }

  @Test
  void aRunnerNeedsOnlyVariables() {
    environment.putAll(
        Map.of(
            "SEALIFT_ENDPOINT",
            "http://127.0.0.1:1",
            "SEALIFT_ACCESS_KEY_ID",
            "ak-1",
            "SEALIFT_ACCESS_KEY_SECRET",
            "PLANTED"));
    assertThat(failing("doctor"))
        .containsPattern("FAILED +port .*the API")
        .containsPattern("not checked +login");
  }

  @Test
  void aFailedUnitHasOnlyTheCauseOfItsLastStart() {
    assertThat(
            SystemCommandRunner.findFailureCause(
                "sealift: no store\nx.service: Failed with result 'exit-code'."))
        .isEqualTo("no store");
    assertThat(
            SystemCommandRunner.findFailureCause(
                "Starting\nx.service: Failed to set up mount namespacing\nFailed to start x"))
        .isEqualTo("x.service: Failed to set up mount namespacing");
  }

  @Test
  void brokenSettingsDoNotShowAPastedSecret() throws IOException {
    assertThat(ofAgent("agent.slot=3\nPLANTED\nMISPLACED4x=y"))
        .contains("did you mean agent.slots")
        .doesNotContain("PLANTED");
    assertThat(work.resolve("report")).content().doesNotContain("PLANTED", "MISPLACED");
  }

  @Test
  void theReportHasNoPlantedSecret() throws IOException {
    environment.putAll(
        Map.of(
            "SEALIFT_ACCESS_KEY_SECRET",
            "PLANTED-1",
            "HTTPS_PROXY",
            "http://ci:PLANTED-2@proxy:3128",
            "SEALIFT_JAVA_OPTS",
            "-Dx=PLANTED"));
    Files.writeString(
        work.resolve("s3"), "[default]\naws_access_key_id=id\naws_secret_access_key=PLANTED-3\n");
    RecentLogBuffer log = new RecentLogBuffer();
    log.add("a server has repeated PLANTED-1 PLANTED-2 PLANTED-3 PLANTED-4");
    new DiagnosticStateStore(
            Optional.of(work.resolve("notes-agent-a.json")),
            log,
            SecretRedactor::new,
            SystemRuntime.INSTANCE)
        .save();

    assertThat(
            ofAgent(
                """
                s3.url=s3://bucket/south
                s3.credentials-file=WORK/s3
                kafka.client.ssl.key.password=PLANTED-4
                keys.password.command=echo PLANTED-5
                # the old one was PLANTED-6
                """))
        .doesNotContain("PLANTED");
    assertThat(work.resolve("report"))
        .content()
        .contains("agent.region = south", "a server has repeated", "HTTPS_PROXY")
        .doesNotContain("PLANTED");
    assertThat(Files.getPosixFilePermissions(work.resolve("report"))).isEqualTo(AtomicFile.PRIVATE);
  }

  @ParameterizedTest
  @CsvSource({
    "407, Basic realm=x, check the user and password",
    "407, NTLM, asks for NTLM",
    "403, none, allow CONNECT to port 8080"
  })
  void aProxyInTheWayOfAnAgentIsNamedWithoutItsPassword(int status, String scheme, String finding)
      throws Exception {
    RegionId south = new RegionId("south");
    MachineLayout layout = MachineLayout.in(work);
    ServerSetup site = ServerSetup.of(layout, "north.example", south);
    site.createCertificates(south, false);
    Vertx vertx = Vertx.vertx();
    try {
      int port =
          vertx
              .createHttpServer()
              .requestHandler(request ->
                  request
                      .response()
                      .setStatusCode(status)
                      .putHeader("Proxy-Authenticate", scheme)
                      .end())
              .listen(0)
              .await()
              .actualPort();
      site.agent().set(SettingsFile.KAFKA, "localhost:1");
      site.agent().set("agent.head-office", "https://north.example:8080");
      site.agent().set("agent.proxy", "shop:Pw-7@127.0.0.1:" + port);
      site.agent().save();
      Path report = work.resolve("report");

      assertThat(
              failing("doctor", "--json", "--dir", work.toString(), "--report", report.toString()))
          .contains("Kafka at north.example:8080", "proxy 127.0.0.1:" + port, finding)
          .doesNotContain("Pw-7");
      assertThat(report).content().contains("agent.proxy").doesNotContain("Pw-7");
    } finally {
      vertx.close().await();
    }
  }
}
