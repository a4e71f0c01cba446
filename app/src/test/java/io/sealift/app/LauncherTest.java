package io.sealift.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The script that starts Java, with a program in its place that prints what it was given. */
@EnabledOnOs(OS.LINUX)
class LauncherTest {
  private static final Path REPOSITORY = Path.of("..");

  @TempDir Path directory;

  @BeforeEach
  void makeTheInstallation() throws Exception {
    Path library = Files.createDirectories(directory.resolve("app/target/lib"));
    Path shared = Path.of("app/src/main/launcher");
    Files.createDirectories(directory.resolve(shared));
    Files.copy(
        REPOSITORY.resolve(shared).resolve("launch.sh"),
        directory.resolve(shared).resolve("launch.sh"));
    Files.createDirectory(directory.resolve("build"));
    Files.copy(REPOSITORY.resolve("build/maven"), directory.resolve("build/maven"));
    Files.createFile(library.resolve(".built"));
    Files.createDirectory(directory.resolve("bin"));
    program(
        "java",
        """
        case "$*" in
          *-XshowSettings*) echo 'java.specification.version = 25' ;;
          *" import "*) readlink /proc/$$/fd/0 ;;
          *" region-agent") echo "$*" ;;
          *) echo $LC_ALL ;;
        esac
        """);
  }

  /**
   * Java decodes file names by the locale, and cron and systemd have none. The system's messages
   * are in the locale's language, and a full disk is known by the English one.
   */
  @ParameterizedTest
  @ValueSource(strings = {"C", "C.utf8", "no_SUCH.UTF-8"})
  void fileNamesAreUtf8AndMessagesEnglish(String locale) throws Exception {
    assertThat(printed(locale, "exec bash \"$0\" image list")).isEqualTo("C.UTF-8");
  }

  /** Otherwise {@code image import -} would import the first file that Java opens. */
  @Test
  void aClosedStandardInputIsEmpty() throws Exception {
    assertThat(printed("C.UTF-8", "exec bash \"$0\" image import - <&-")).isEqualTo("/dev/null");
  }

  @ParameterizedTest
  @CsvSource({"bin, -Djava.io.tmpdir=", "absent, TMPDIR is not a writable directory"})
  void javaGetsAUsableTmpdir(String name, String expected) throws Exception {
    String command =
        "TMPDIR=%s exec bash \"$0\" region-agent 2>&1".formatted(directory.resolve(name));

    assertThat(printed("C", command)).contains(expected);
  }

  @Test
  void onlyAMissingHomeComesFromTheUsersEntry() {
    assertThat(Sealift.withHome(Map.of(), directory)).containsEntry("HOME", directory.toString());
    assertThat(Sealift.withHome(Map.of("HOME", "/a"), directory)).containsEntry("HOME", "/a");
    assertThat(Sealift.withHome(Map.of(), Path.of("?"))).isEmpty();
  }

  /** Java does not start with two collectors. */
  @ParameterizedTest
  @CsvSource({"-Xmx2g, -XX:+UseSerialGC", "-XX:+UseG1GC, -XX:+UseG1GC"})
  void anAgentHasOneCollector(String options, String collector) throws Exception {
    String line =
        printed("C.UTF-8", "SEALIFT_JAVA_OPTS=%s exec bash \"$0\" region-agent".formatted(options));

    assertThat(line.split(" ", -1)).filteredOn(word -> word.endsWith("GC")).containsOnly(collector);
  }

  /** A CI runner may have such options for its other Java programs. The real Java judges them. */
  @ParameterizedTest
  @CsvSource({
    "status, JAVA_TOOL_OPTIONS, -XX:+UseG1GC",
    "image import, JAVA_TOOL_OPTIONS, -XX:+UseZGC",
    "image serve, JAVA_TOOL_OPTIONS, -XX:+UseParallelGC",
    "restore, JAVA_TOOL_OPTIONS, -Xms2g -Xmx4g",
    "image follow, JAVA_TOOL_OPTIONS, -Xms512m",
    "image export, JAVA_TOOL_OPTIONS, -verbose:gc",
    "image export, JDK_JAVA_OPTIONS, -XX:+PrintCommandLineFlags",
    "version, _JAVA_OPTIONS, -Xms512m",
    "demo, JAVA_TOOL_OPTIONS, -javaagent:/opt/tracer.jar",
    "status, JDK_JAVA_OPTIONS, @/etc/other.args",
    "status, _JAVA_OPTIONS, -Dcom.sun.management.jmxremote.port=none"
  })
  void javaStartsWithTheOptionsOfOtherPrograms(String command, String variable, String options)
      throws Exception {
    useRealJava();

    assertThat(
            printed("C.UTF-8", "%s='%s' exec bash \"$0\" %s".formatted(variable, options, command)))
        .contains("Runtime Environment")
        .as("Java's version, and nothing else")
        .hasLineCount(3);
  }

  @Test
  void propertiesOfTheMachineStillApply() throws Exception {
    useRealJava();
    String command =
        """
        export JAVA_TOOL_OPTIONS='-Xmx9g -Djavax.net.ssl.trustStore="/etc/our ca" -Dother="a -Dhttps.proxyPort=1"'
        export JDK_JAVA_OPTIONS="'-Djava.io.tmpdir=/var/tmp' -ea" _JAVA_OPTIONS=-Dhttps.proxyHost=gateway
        SEALIFT_JAVA_OPTS=-XshowSettings:properties exec bash "$0" image serve 2>&1
        """;

    assertThat(printed("C.UTF-8", command))
        .contains(
            "javax.net.ssl.trustStore = /etc/our ca",
            "java.io.tmpdir = /var/tmp",
            "https.proxyHost = gateway")
        .doesNotContain("-Dother", "proxyPort", "-Xmx9g");
  }

  @Test
  void aRoleTakesAllOptionsOfItsServiceButTheClassArchiveDoesNot() throws Exception {
    Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"25.0.1\"");
    program("java", "echo \"${JAVA_TOOL_OPTIONS-none}\" >>\"${0%/*}/seen\"");

    printed("C.UTF-8", "JAVA_TOOL_OPTIONS=-XX:+UseZGC exec bash \"$0\" coordinator");

    assertThat(Files.readAllLines(directory.resolve("bin/seen")))
        .containsExactly("none", "none", "-XX:+UseZGC");
  }

  /** With {@code -Xshare:on}, Java refuses to start if the archive does not fit. */
  @Test
  void oneClassArchiveFitsAllCommandsWithCompactHeaders() throws Exception {
    useRealJavaWithItsClassArchive();
    String commands =
        """
        export SEALIFT_JAVA_OPTS='-Xshare:on -XX:+PrintCommandLineFlags'
        for command in status 'image import' 'image serve' coordinator region-agent up; do
          flags=$(bash "$0" $command 2>&1) && grep -o .UseCompactObjectHeaders <<<"$flags"
        done
        """;

    assertThat(printed("C.UTF-8", commands).lines())
        .hasSize(6)
        .containsOnly("+UseCompactObjectHeaders");
    assertThat(directory.resolve("app/target/lib/sealift.jsa")).isNotEmptyFile();
  }

  @Test
  void javaStartsQuietlyIfTheOperatorsOptionsDoNotFitTheClassArchive() throws Exception {
    useRealJavaWithItsClassArchive();
    String command = "SEALIFT_JAVA_OPTS=-XX:-UseCompactObjectHeaders bash \"$0\" coordinator 2>&1";

    assertThat(printed("C.UTF-8", command))
        .contains("Runtime Environment")
        .as("Java's version, and nothing else")
        .hasLineCount(3);
  }

  /** Java archives its own classes, and prints its version instead of running the program. */
  private void useRealJavaWithItsClassArchive() throws Exception {
    Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"25.0.1\"");
    program(
        "java",
        """
        set -f
        exec "%s/bin/java" $(echo "$*" | sed 's/ io.sealift.app.*/ --version/')
        """
            .formatted(System.getProperty("java.home")));
  }

  @Test
  void javasOwnErrorIsNotOnStandardOutput() throws Exception {
    useRealJava();

    assertThat(printed("C.UTF-8", "! SEALIFT_JAVA_OPTS=-Xms1g bash \"$0\" status --json"))
        .isEmpty();
  }

  /** Java checks the launcher's options, and prints its version instead of running the program. */
  private void useRealJava() throws Exception {
    program(
        "java",
        """
        case "$*" in -XshowSettings*) echo 'java.specification.version = 25'; exit ;; esac
        options=$(echo "$*" | sed 's/ -cp .*//')
        exec "%s/bin/java" $options --version
        """
            .formatted(System.getProperty("java.home")));
  }

  @Test
  void aBuildLeavesNoLibraryOfAnEarlierRelease() throws Exception {
    Path library = directory.resolve("app/target/lib");
    Files.delete(library.resolve(".built"));
    Path old = Files.createFile(library.resolve("kafka-clients-4.3.1.jar"));
    program("javac", "");
    maven("3.10.0", "mkdir -p app/target/lib");

    printed("C.UTF-8", "exec bash \"$0\" image list");

    assertThat(old).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"-1, false", "1, true"})
  void itBuildsOnlyIfASourceIsNewerThanTheLastBuild(int hoursLater, boolean builds)
      throws Exception {
    Instant built = Instant.parse("2026-01-01T12:00:00Z");
    Path sources = directory.resolve("app/src/main");
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.from(built.plus(Duration.ofHours(hoursLater))));
      }
    }
    Files.setLastModifiedTime(directory.resolve("app/target/lib/.built"), FileTime.from(built));
    program("javac", "");
    maven("3.10.0", "touch was-built; mkdir -p app/target/lib");

    printed("C.UTF-8", "exec bash \"$0\" image list");

    assertThat(Files.exists(directory.resolve("was-built"))).isEqualTo(builds);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"region-agent", "coordinator", "kafka", "image serve", "image follow", "status"})
  void javaKeepsItsProtections(String command) throws Exception {
    Files.writeString(directory.resolve("app/target/lib/sealift.jsa"), "classes");
    Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"25.0.1\"");
    program("java", "echo \"$*\"");

    String line = printed("C.UTF-8", "exec bash \"$0\" " + command);

    assertThat(line).contains("SharedArchiveFile");
    assertThat(line)
        .doesNotContain("BytecodeVerification", "ArchiveRelocationMode", "bootclasspath");
  }

  @Test
  void withoutJavaItPrintsTheInstallCommandAndRunsNothing() throws Exception {
    Files.delete(directory.resolve("bin/java"));
    program("apt-get", "echo was run");
    String onlyOwnPrograms =
        "ln -s $(command -v readlink grep) \"${PATH%%:*}\"; PATH=${PATH%%:*}; ";

    assertThat(printed("C.UTF-8", onlyOwnPrograms + "! $BASH \"$0\" demo 2>&1"))
        .contains("java is not installed", "apt-get install")
        .endsWith("maven");
  }

  @Test
  void theCompilerOfAnotherJavaIsNotEnough() throws Exception {
    Path runtime = Files.createDirectories(directory.resolve("jre/bin")).resolve("java");
    Files.createSymbolicLink(
        directory.resolve("bin/java"), Files.move(directory.resolve("bin/java"), runtime));
    program("javac", "");
    program("mvn", "");
    program("apt-get", "");

    assertThat(printed("C.UTF-8", "! bash \"$0\" test 2>&1"))
        .contains("jre/bin/javac is not installed", "openjdk-25-jdk-headless");
  }

  @Test
  void anOldJavaIsRefusedBeforeTheBuild() throws Exception {
    Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"21.0.9\"");

    assertThat(printed("C.UTF-8", "! bash \"$0\" demo 2>&1"))
        .startsWith("sealift: Java 21 is too old: install JDK 25")
        .hasLineCount(1);
  }

  @Test
  void anOldMavenOnlyDownloadsTheOneThatBuilds() throws Exception {
    Files.delete(directory.resolve("app/target/lib/.built"));
    program("javac", "");
    program("new-mvn", "touch was-built; mkdir -p app/target/lib");
    maven(
        "3.9.9",
        """
        name=apache-maven-$(echo "$*" | sed 's/.*apache-maven:\\([0-9.]*\\):.*/\\1/')
        install -D "$(command -v new-mvn)" $name/bin/mvn && tar -czf maven.tar.gz $name && rm -r $name
        """);

    String printed = printed("C.UTF-8", "XDG_CACHE_HOME=${0%/*}/cache bash \"$0\" image list 2>&1");

    assertThat(printed).contains("the installed Maven 3.9.9 is too old");
    assertThat(directory.resolve("was-built")).exists();
  }

  private void maven(String version, String script) throws Exception {
    program(
        "mvn",
        "case $* in *--version) echo Apache Maven %s; exit ;; esac\n%s".formatted(version, script));
  }

  private void program(String name, String script) throws Exception {
    Path file =
        Files.writeString(directory.resolve("bin").resolve(name), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** What the program says when a shell starts the script, {@code $0}, in this way. */
  private String printed(String locale, String command) throws Exception {
    Path launcher = directory.resolve("sealift");
    Files.copy(REPOSITORY.resolve("sealift"), launcher);
    ProcessBuilder launch = new ProcessBuilder("bash", "-c", command, launcher.toString());
    Map<String, String> environment = launch.environment();
    environment.remove("JAVA_HOME");
    environment.put("PATH", directory.resolve("bin") + ":" + environment.get("PATH"));
    environment.put("LC_ALL", locale);
    Process process = launch.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.waitFor()).isZero();
    return printed;
  }

  @Test
  void withoutDockerComposeSaysSoBeforeItBuilds() throws Exception {
    Path script = Path.of("deploy/compose/cluster");
    Files.createDirectories(directory.resolve("deploy/compose"));
    Files.copy(REPOSITORY.resolve(script), directory.resolve(script));
    Files.delete(directory.resolve("app/target/lib/.built"));
    String onlyOwnPrograms =
        "ln -s $(command -v readlink dirname) \"${PATH%%:*}\"; PATH=${PATH%%:*}; ";

    assertThat(printed("C.UTF-8", onlyOwnPrograms + "! $BASH \"$0\" compose up 2>&1"))
        .startsWith("sealift: Docker is not installed")
        .hasLineCount(1);
  }

  @Test
  void composeNeedsNoJava() throws Exception {
    Path cluster = Files.createDirectories(directory.resolve("deploy/compose")).resolve("cluster");
    Files.writeString(cluster, "#!/bin/sh\necho cluster $1\n");
    assertThat(cluster.toFile().setExecutable(true)).isTrue();

    assertThat(printed("C.UTF-8", "JAVA_HOME=/none bash \"$0\" compose build"))
        .contains("cluster build");
  }
}
