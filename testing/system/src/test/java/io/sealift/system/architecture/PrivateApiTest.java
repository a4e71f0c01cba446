package io.sealift.system.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the code with the table "Private parts of libraries" in docs/dev. */
@Tag("gate")
class PrivateApiTest {
  private static final Pattern PRIVATE =
      Pattern.compile("(org\\.apache\\.kafka|kafka|scala|sun)\\..*|.*\\.(impl|internals?)\\..*");

  /** Kafka promises only the classes in its published Javadoc. These are the ones in use. */
  private static final Pattern PUBLIC_KAFKA =
      Pattern.compile(
          "org\\.apache\\.kafka\\.(clients\\.(admin|consumer|producer)|common(\\.(acl|config|errors"
              + "|header|quota|record|resource|security\\.auth|serialization))?)\\.[A-Z].*");

  @Test
  void theTableNamesExactlyTheClassesThatUsePrivateParts() throws IOException {
    List<String> listed =
        Files.readAllLines(Path.of("../../docs/dev/formats-and-libraries.md")).stream()
            .dropWhile(line -> !line.startsWith("| class | private part |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .map(row -> row.split("`", 3)[1])
            .toList();

    assertThat(
            ArchitectureTest.ALL.stream()
                .filter(PrivateApiTest::usesPrivatePart)
                .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
                .distinct())
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  private static boolean usesPrivatePart(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream()
        .map(dependency -> dependency.getTargetClass().getBaseComponentType().getName())
        .anyMatch(name -> PRIVATE.matcher(name).matches() && !PUBLIC_KAFKA.matcher(name).matches());
  }
}
