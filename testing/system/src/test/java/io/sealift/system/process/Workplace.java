package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A directory in which a user pastes commands into Bash. {@code sealift} is the packed program.
 *
 * @param environment names the cluster and the access key
 */
public record Workplace(Path directory, Map<String, String> environment) {
  /** Starts one command that keeps running. */
  public SealiftProcess start(String line) throws IOException {
    if (Files.notExists(directory.resolve("sealift"))) {
      SealiftProcess.install(directory);
    }
    return SealiftProcess.startShell(
        directory, with("PATH", directory + ":" + System.getenv("PATH")).environment, line);
  }

  /** Runs lines that must all succeed. */
  public void run(List<String> lines) throws IOException {
    run(String.join("\n", lines));
  }

  /** The same for lines in one text. Returns their standard output. */
  public String run(String lines) throws IOException {
    return run(lines, SealiftProcess.TIMEOUT);
  }

  /** The same for lines that need more time than a few commands. */
  String run(String lines, Duration timeout) throws IOException {
    Files.writeString(directory.resolve("pasted.sh"), lines + "\n");
    // A script must stop by itself. The options only check each of several typed commands.
    String options = lines.startsWith("#!") ? "" : "-euo pipefail ";
    try (SealiftProcess shell = start("bash " + options + "pasted.sh")) {
      assertThat(shell.awaitExit(timeout)).as("%s: %s%s", lines, shell.out(), shell.err()).isZero();
      return shell.out();
    }
  }

  /** Returns the same place with one more variable. */
  public Workplace with(String name, String value) {
    Map<String, String> more = new HashMap<>(environment);
    more.put(name, value);
    return new Workplace(directory, more);
  }

  /** Returns the same place with the login in this file, in place of its own. */
  public Workplace withLogin(Path file) throws IOException {
    Map<String, String> rest = new HashMap<>(environment);
    rest.keySet().removeIf(name -> name.matches("SEALIFT_(DIR|ENDPOINT|CA|ACCESS_KEY_.*)"));
    return new Workplace(directory, rest).with("SEALIFT_LOGIN", Files.readString(file).strip());
  }

  /** Returns the same place with the variables of a file, such as an access key. */
  public Workplace withFile(Path file) throws IOException {
    Map<String, String> more = new HashMap<>(environment);
    more.putAll(Shell.variables(file));
    return new Workplace(directory, more);
  }
}
