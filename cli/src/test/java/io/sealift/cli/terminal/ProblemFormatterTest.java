package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.ProblemBuilder;
import io.sealift.protocol.api.ProblemConsequenceBuilder;
import io.sealift.protocol.api.Remedy;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProblemFormatterTest {
  @Test
  void consequencesAreBelowTheirCauseWithTimesOfThisMachine() {
    ZonedDateTime since = ZonedDateTime.of(2027, 1, 1, 8, 50, 28, 0, ZoneId.systemDefault());
    Problem.Consequence release =
        ProblemConsequenceBuilder.builder()
            .message("web:3 waits for it")
            .until(Optional.of(since.plusDays(1).toInstant()))
            .remedy(
                Optional.of(Remedy.of("to release it now", "image release", "web:3", "--force")))
            .build();
    Problem offline =
        ProblemBuilder.builder()
            .severity(Problem.Severity.NEEDS_PERSON)
            .message("shop is offline")
            .since(since.toInstant())
            .consequences(List.of(release))
            .build();
    var hints =
        new CommandHintFormatter("sealift", List.of(), false, Optional.empty(), Optional.empty());

    assertThat(ProblemFormatter.of(offline, hints, since.plusHours(1).toInstant()))
        .containsExactly(
            "Problem: shop is offline since 08:50.",
            "  - web:3 waits for it until tomorrow 08:50.",
            "    to release it now: sealift image release web:3 --force");
  }
}
