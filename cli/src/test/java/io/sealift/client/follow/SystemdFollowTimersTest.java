package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class SystemdFollowTimersTest {
  @Test
  void theScriptOfTheFirstReleaseGivesItsVariables() {
    String script =
        """
        # Written by 'sealift image follow'.
        export HOME=/root
        export OS_PASSWORD='it'\\''s a=b'
        exec /usr/bin/sealift image follow web --once --context=office
        """;

    assertThat(SystemdFollowTimers.legacyVariables(script))
        .isEqualTo(Map.of("HOME", "/root", "OS_PASSWORD", "it's a=b"));
  }
}
