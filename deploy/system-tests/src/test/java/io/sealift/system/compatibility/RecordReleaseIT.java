package io.sealift.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.release.ProgramRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Writes the recording of this release, on request. */
@EnabledIfSystemProperty(named = "sealift.record", matches = "true")
class RecordReleaseIT {
  private final Recording recording =
      new Recording(
          Recording.ALL.resolve(ProgramRelease.CURRENT.version().text().replaceFirst("-.*", "")));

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
  }

  @Test
  void messagesAndInterfacesAreRecorded() throws Exception {
    Files.write(recording.messages(), KeptMessages.ofThisBuild());
    Files.write(recording.interfaces(), ProgramSurface.read().lines());
  }

  @AfterEach
  void writeChecksums() throws IOException {
    Files.write(recording.checksums(), recording.presentChecksums());
  }
}
