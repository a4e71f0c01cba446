package io.sealift.app;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The content of {@code THIRD-PARTY.txt}, which is the only source of the licences we state. */
record ThirdPartyLicenceList(List<Component> components, List<String> licencesWithText) {
  static final String RUNTIME = "OpenJDK";

  /**
   * A third-party library, as described by one paragraph of {@code THIRD-PARTY.txt}.
   *
   * @param name the Maven group of the jars
   * @param parts other projects' code in the jars, and all native code
   */
  record Component(String name, List<String> jars, String licence, List<BundledCode> parts) {
    Stream<String> licences() {
      return Stream.concat(Stream.of(licence), parts.stream().map(BundledCode::licence));
    }

    List<BundledCode> partsOf(String jar) {
      return parts.stream().filter(part -> part.jar().equals(jar)).toList();
    }
  }

  /** Third-party or native code that a jar bundles, and that Maven's metadata does not list. */
  record BundledCode(String jar, String name, String licence, boolean isNative) {
    private static final Pattern LINE_PATTERN =
        Pattern.compile("(.+?) in (\\S+), under ([^;]+)(;.*)?");

    static BundledCode parse(String line, boolean isNative) {
      Matcher matcher = LINE_PATTERN.matcher(line);
      if (!matcher.matches()) {
        throw new IllegalArgumentException("expected NAME in JAR, under LICENCE: " + line);
      }
      return new BundledCode(matcher.group(2), matcher.group(1), matcher.group(3), isNative);
    }
  }

  static ThirdPartyLicenceList parse(String text) {
    return new ThirdPartyLicenceList(
        Stream.of(text.split("\n\n"))
            .filter(paragraph -> paragraph.startsWith("Component:"))
            .map(ThirdPartyLicenceList::parseComponent)
            .toList(),
        fieldValues(text, "Text of"));
  }

  Optional<Component> find(String group, String jar) {
    return components.stream()
        .filter(component -> component.name().equals(group) && component.jars().contains(jar))
        .findFirst();
  }

  Component runtime() {
    return components.stream()
        .filter(component -> component.name().equals(RUNTIME))
        .findFirst()
        .orElseThrow();
  }

  private static Component parseComponent(String paragraph) {
    List<BundledCode> parts = new ArrayList<>();
    fieldValues(paragraph, "Contains").forEach(line -> parts.add(BundledCode.parse(line, false)));
    fieldValues(paragraph, "Native").forEach(line -> parts.add(BundledCode.parse(line, true)));
    return new Component(
        fieldValues(paragraph, "Component").get(0),
        fieldValues(paragraph, "Jars").stream()
            .flatMap(line -> Stream.of(line.split(" ")))
            .toList(),
        String.join(" AND ", fieldValues(paragraph, "Licence")),
        parts);
  }

  /** Returns all values of a field. An indented line continues the line before it. */
  private static List<String> fieldValues(String text, String field) {
    return text.replaceAll("\n +", " ")
        .lines()
        .filter(line -> line.startsWith(field + ":"))
        .map(line -> line.substring(field.length() + 1).strip())
        .toList();
  }
}
