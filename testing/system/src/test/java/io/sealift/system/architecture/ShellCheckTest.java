package io.sealift.system.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.Shell;
import io.sealift.testing.Prerequisites;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs ShellCheck on each file that has a shell's shebang or suffix, unless git ignores it. */
@Tag("gate")
class ShellCheckTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern SHEBANG = Pattern.compile("#!.*\\b(ba|da)?sh\\b");

  @Test
  void allScriptsPass() throws IOException {
    Prerequisites.requirePrograms("git", "shellcheck");
    Prerequisites.requireSoftware(Files.exists(ROOT.resolve(".git")), "this is no git checkout");
    // Under sudo, the checkout belongs to another user.
    String names =
        Shell.run(
            Map.of(),
            "git",
            "-c",
            "safe.directory=*",
            "-C",
            ROOT.toString(),
            "ls-files",
            "-z",
            "--cached",
            "--others",
            "--exclude-standard");
    List<String> command = new ArrayList<>(List.of("shellcheck"));
    for (String name : names.split("\0", -1)) {
      Path file = ROOT.resolve(name);
      if (Files.isRegularFile(file) && isScript(file)) {
        command.add(file.toString());
      }
    }

    assertThat(command).contains("../../sealift", "../../app/src/main/launcher/launch.sh");
    Shell.run(command.toArray(String[]::new));
  }

  private static boolean isScript(Path file) throws IOException {
    try (InputStream input = Files.newInputStream(file)) {
      String start = new String(input.readNBytes(80), StandardCharsets.ISO_8859_1);
      return file.toString().matches(".*\\.(ba)?sh") || SHEBANG.matcher(start).lookingAt();
    }
  }
}
