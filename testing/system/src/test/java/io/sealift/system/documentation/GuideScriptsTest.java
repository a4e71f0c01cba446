package io.sealift.system.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the guides' Bash scripts without shell options, and lets each call of a program fail. */
class GuideScriptsTest {
  private static final Pattern BASH_BLOCK = Pattern.compile("(?ms)^```bash\n(.*?)^```$");
  private static final List<String> PROGRAMS =
      List.of("sealift curl jq openssl virsh virt-install vzdump vma mktemp rm".split(" "));

  /** Numbers its calls, and fails the chosen one. Both sides of a pipe can start at once. */
  private static final String STAND_IN =
      """
      #!/bin/sh
      cat >/dev/null
      call=1; until mkdir "calls/$call" 2>/dev/null; do call=$((call + 1)); done
      echo true
      [ "$call" != "$FAILING_CALL" ]
      """;

  @TempDir Path work;

  static List<String> scripts() throws IOException {
    List<String> scripts = new ArrayList<>();
    for (Path page : Directories.list(Path.of("../../docs/guides"))) {
      BASH_BLOCK.matcher(Files.readString(page)).results().forEach(b -> scripts.add(b.group(1)));
    }
    return scripts;
  }

  @ParameterizedTest(name = "script {index}")
  @MethodSource("scripts")
  void aScriptFailsIfAnyOfItsCommandsFails(String script) throws Exception {
    assertThat(script).startsWith("#!/bin/bash\n");
    Files.writeString(work.resolve("script"), script);
    for (String program : PROGRAMS) {
      Files.setPosixFilePermissions(
          Files.writeString(work.resolve(program), STAND_IN),
          PosixFilePermissions.fromString("rwx------"));
    }

    assertThat(exitCode(0)).as(script).isZero();
    int calls = Directories.list(work.resolve("calls")).size();
    assertThat(calls).isPositive();
    for (int call = 1; call <= calls; call++) {
      assertThat(exitCode(call)).as("call %d of %s", call, script).isNotZero();
    }
  }

  private int exitCode(int failingCall) throws Exception {
    Directories.delete(work.resolve("calls"));
    Files.createDirectory(work.resolve("calls"));
    Files.writeString(
        work.resolve("sdk.env"), "SEALIFT_ACCESS_KEY_ID=a\nSEALIFT_ACCESS_KEY_SECRET=b\n");
    ProcessBuilder shell = new ProcessBuilder("bash", "script").directory(work.toFile());
    shell.environment().put("PATH", work + ":" + System.getenv("PATH"));
    shell.environment().put("FAILING_CALL", Integer.toString(failingCall));
    Process process = shell.start();
    process.getOutputStream().close();
    return process.waitFor();
  }
}
