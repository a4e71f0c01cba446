package io.sealift.app.layout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoleTest {
  @ParameterizedTest
  @ValueSource(strings = {"SEALIFT_AGENT_REGION", "SEALIFT_AGENT_REGION_FILE"})
  void aVariableOrItsFileChoosesTheRole(String variable) {
    assertThat(Role.values())
        .filteredOn(role -> role.isSetIn(Map.of(variable, "x")))
        .containsExactly(Role.AGENT);
  }
}
