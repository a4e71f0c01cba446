package io.sealift.system.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the test classes and the pages that tests use, by the names in their sources. */
final class TestSources {
  private static final String FOLDER = "/src/test/java/";
  private static final Pattern NAME =
      Pattern.compile("([\\w-]+\\.md)\\b|\\b(io\\.sealift\\.[a-z0-9.]+)?([A-Z]\\w+)");

  private final Path root;

  /** The path of each page by its file name, and of each test class by its qualified name. */
  private final Map<String, String> paths = new HashMap<>();

  TestSources(Path root, Collection<String> files) {
    this.root = root;
    for (String file : files) {
      if (file.contains(FOLDER)) {
        paths.put(className(file), file);
      } else if (file.startsWith("docs/") && file.endsWith(".md")) {
        paths.put(file.substring(file.lastIndexOf('/') + 1), file);
      }
    }
  }

  /** Returns the paths of these classes and of all that they use. A name may contain a star. */
  Set<String> usedBy(List<String> tests) throws IOException {
    String pattern = ".*/(" + String.join("|", tests).replace("*", "\\w*") + ")\\.java";
    Deque<String> open =
        new ArrayDeque<>(paths.values().stream().filter(file -> file.matches(pattern)).toList());
    Set<String> used = new TreeSet<>();
    while (!open.isEmpty()) {
      String file = open.pop();
      if (used.add(file) && file.endsWith(".java")) {
        addNamed(file, open);
      }
    }
    return used;
  }

  private void addNamed(String file, Collection<String> named) throws IOException {
    String ownPackage = className(file).replaceFirst("\\w+$", "");
    String code = Files.readString(root.resolve(file)).replaceAll("(?s)/\\*\\*.*?\\*/", "");
    for (Matcher name = NAME.matcher(code); name.find(); ) {
      String key =
          name.group(1) != null
              ? name.group(1)
              : Objects.requireNonNullElse(name.group(2), ownPackage) + name.group(3);
      String path = paths.get(key);
      if (path != null) {
        named.add(path);
      }
    }
  }

  private static String className(String file) {
    return file.replaceFirst(".*" + FOLDER, "").replace(".java", "").replace('/', '.');
  }
}
