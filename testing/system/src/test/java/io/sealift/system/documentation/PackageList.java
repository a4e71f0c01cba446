package io.sealift.system.documentation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists the product's packages in Markdown, each with the first sentence of its Javadoc. */
final class PackageList {
  private PackageList() {}

  static String write(Path repository) throws IOException {
    StringBuilder page = new StringBuilder();
    for (String module : List.of("common", "coordinator", "region-agent", "cli", "app")) {
      page.append("\n| in `" + module + "` | purpose |\n|---|---|\n");
      Path root = repository.resolve(module + "/src/main/java/io/sealift");
      try (Stream<Path> files = Files.walk(root)) {
        for (Path directory : files.filter(Files::isDirectory).sorted().toList()) {
          Path info = directory.resolve("package-info.java");
          if (Files.exists(info)) {
            page.append("| `" + root.relativize(directory) + "` | " + summary(info) + " |\n");
          }
        }
      }
    }
    return page.toString();
  }

  private static String summary(Path info) throws IOException {
    String text = Files.readString(info).substring("/**".length()).replaceAll("\n \\* ?", " ");
    return text.substring(0, text.indexOf(". "))
        .replaceAll("\\{@\\w+ (?:io\\.sealift[a-z.]*\\.)?([^}]*)}", "`$1`")
        .strip();
  }
}
