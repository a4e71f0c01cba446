package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.follow.ImageFollowConfig;
import io.sealift.client.report.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class FollowOptionsTest {
  private static ImageFollowConfig entry(String... more) throws Exception {
    List<String> words = new ArrayList<>(List.of("--region=south", "--into=proxmox:local-lvm"));
    words.addAll(List.of(more));
    return parse(words);
  }

  private static ImageFollowConfig parse(List<String> words) throws Exception {
    return CommandLine.populateCommand(new FollowOptions(), words.toArray(String[]::new))
        .toConfig("web", Map.of());
  }

  @Test
  void aRelativeTrustFileIsResolvedAgainstTheWorkingDirectory(@TempDir Path directory)
      throws Exception {
    Path keys = Files.createFile(directory.resolve("key.pub"));

    ImageFollowConfig config =
        entry("--set=sshkeys=" + Path.of("").toAbsolutePath().relativize(keys));

    assertThat(config.settings()).containsEntry("sshkeys", keys.toString());
  }

  @ParameterizedTest
  @CsvSource({"--set=sshkeys=missing.pub, missing.pub", "--bus=nvme, --bus: must be"})
  void anInvalidOptionIsRefusedBeforeAnyProgramRuns(String option, String message) {
    assertThatThrownBy(() -> entry(option))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(message);
  }

  @Test
  void theTimerGetsEachOption() throws Exception {
    ImageFollowConfig typed =
        entry(
            "--bus=sata",
            "--disk-reserve=3GiB",
            "--keep=4",
            "--as=base",
            "--set=net0=e1000,bridge=b");
    List<String> words = typed.arguments();

    assertThat(parse(words.subList(1, words.size()))).isEqualTo(typed);
  }

  @Test
  void aRepeatedCommandChangesOnlyTheOptionsThatItNames() throws Exception {
    ImageFollowConfig saved = entry("--keep=4", "--bus=sata", "--set=memory=4096", "--set=cores=2");
    FollowOptions typed =
        CommandLine.populateCommand(new FollowOptions(), "--disk-reserve=1MiB", "--set=cores=");

    assertThat(typed.applyTo(saved))
        .isEqualTo(entry("--keep=4", "--bus=sata", "--set=memory=4096", "--disk-reserve=1MiB"));
  }
}
