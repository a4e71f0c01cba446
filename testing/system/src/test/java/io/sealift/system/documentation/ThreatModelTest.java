package io.sealift.system.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each claim of the threat model names a test that runs. */
class ThreatModelTest {
  @Test
  void eachClaimNamesATestThatRuns() throws IOException {
    String page = Files.readString(Path.of("../../docs/dev/threat-model.md"));
    List<String> problems = new ArrayList<>(TestIndex.ofAllModules().problemsIn(page));
    boolean claims = false;
    for (String line : page.lines().toList()) {
      claims = line.startsWith("|") && (claims || line.startsWith("| cannot | test |"));
      boolean isHeader = line.startsWith("| cannot") || line.startsWith("|---");
      if (claims && !isHeader && !TestIndex.namesATest(line)) {
        problems.add("no test is named: " + line);
      }
    }

    assertThat(problems).isEmpty();
    assertThat(page).contains("| cannot | test |");
  }
}
