package io.sealift.app.layout;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaIpVersionTest {
  @Test
  void theAgentAndTheDoctorFollowTheLastJoin(@TempDir Path site) throws IOException {
    List<String> agent = List.of("region-agent", "--config", site + "/region-agent.properties");

    KafkaIpVersion.save(MachineLayout.in(site), "2001:db8::7");
    assertThat(KafkaIpVersion.isMarked(agent)).isTrue();
    assertThat(KafkaIpVersion.isMarked(List.of("doctor", "--dir=" + site))).isTrue();

    KafkaIpVersion.save(MachineLayout.in(site), "192.0.2.7");
    assertThat(KafkaIpVersion.isMarked(agent)).isFalse();
  }
}
