package io.sealift.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.release.ProgramRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Versions that several files must repeat. Maven itself compares those of its modules. */
class ProjectVersionTest {
  private static final String RELEASE = ProgramRelease.CURRENT.version().text();

  @ParameterizedTest
  @ValueSource(strings = {"pom.xml", "deploy/dist/pom.xml", "deploy/stand-ins/kafka/pom.xml"})
  void releasePropertiesHasTheVersionOfThePoms(String pom) throws IOException {
    assertThat(found(pom, "sealift-parent</artifactId>\\s*<version>([^<]+)")).containsOnly(RELEASE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"deploy/compose/compose.yaml", "deploy/compose/site/compose.yaml"})
  void containerImagesHaveTheNumberOfTheRelease(String file) throws IOException {
    assertThat(found(file, "image: sealift/[a-z-]+:([0-9.]+)"))
        .containsOnly(RELEASE.replaceFirst("-.*", ""));
  }

  /** Debian chooses the update of Java in the images, so only the feature release is fixed. */
  @Test
  void containerImagesHaveTheJavaOfTheDownloads() throws IOException {
    String java = found(".github/actions/java/action.yml", "java-version: (\\d+)").get(0);

    assertThat(found("deploy/images/Dockerfile", "openjdk-(\\d+)")).containsOnly(java);
  }

  private static List<String> found(String file, String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(Path.of("..", file)))
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
