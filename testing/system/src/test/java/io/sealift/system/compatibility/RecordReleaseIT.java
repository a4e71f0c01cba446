package io.sealift.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.release.ProgramRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records this build. The recording is kept only with {@code -Dsealift.record=true}. Other runs
 * show that the recorder still works, so that it does not fail on the day of a release.
 */
class RecordReleaseIT {
  private final Recording recording;

  RecordReleaseIT(@TempDir Path discarded) {
    String release = ProgramRelease.CURRENT.version().text().replaceFirst("-.*", "");
    recording =
        new Recording(
            Boolean.getBoolean("sealift.record") ? Recording.ALL.resolve(release) : discarded);
  }

  @BeforeEach
  void refuseAPublishedRelease() throws IOException {
    assertThat(recording.isTagged())
        .as("%s is released: raise the version first", recording)
        .isFalse();
    Files.createDirectories(recording.directory());
    for (Path file : List.of(recording.cluster(), recording.interfaces(), recording.messages())) {
      Files.write(file, new byte[0], StandardOpenOption.CREATE);
    }
  }

  @Test
  void clusterAndBackupAreRecorded(@TempDir Path work) throws IOException {
    ClusterRecorder.record(recording.cluster(), work);

    assertThat(recording.cluster()).isNotEmptyFile();
  }

  @Test
  void messagesAndInterfacesAreRecorded() throws Exception {
    Files.write(recording.messages(), KeptMessages.ofThisBuild());
    Files.write(recording.interfaces(), ProgramSurface.read().lines());

    assertThat(recording.messages()).isNotEmptyFile();
    assertThat(recording.interfaces()).isNotEmptyFile();
  }

  @AfterEach
  void writeChecksums() throws IOException {
    Files.write(recording.checksums(), recording.presentChecksums());
  }
}
