package io.sealift.app;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.app.ThirdPartyLicenceList.BundledCode;
import io.sealift.app.ThirdPartyLicenceList.Component;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * A build step that adds the licences from {@code THIRD-PARTY.txt} to Maven's software bill of
 * materials, {@code bom.json}, so that the two agree. Fails unless {@code THIRD-PARTY.txt} lists
 * exactly the libraries that Sealift ships.
 */
final class BillOfMaterials {
  private final ThirdPartyLicenceList licenceList;
  private final JsonNode bom;
  private final Set<String> errors = new TreeSet<>();

  private BillOfMaterials(ThirdPartyLicenceList licenceList, JsonNode bom) {
    this.licenceList = licenceList;
    this.bom = bom;
  }

  /**
   * Updates the bill of materials (BOM) from the third-party list (LIST). There are two modes:
   *
   * <ul>
   *   <li>{@code libraries LIST BOM DIRECTORY} checks the directory's jars, and records their
   *       licences.
   *   <li>{@code runtime LIST BOM} adds the current Java runtime, which differs between downloads
   *       and container images.
   * </ul>
   */
  public static void main(String[] arguments) throws IOException {
    boolean isRuntime = arguments[0].equals("runtime");
    Path file = Path.of(arguments[2]);
    if (!isRuntime && Files.notExists(file)) {
      // Tolerate a missing bom.json, which Maven omits with --offline, so that tests still run.
      return;
    }
    BillOfMaterials bill =
        new BillOfMaterials(
            ThirdPartyLicenceList.parse(Files.readString(Path.of(arguments[1]))),
            new ObjectMapper().readTree(Files.readString(file)));
    // Delete bom.json first, so that a failed check leaves no unchecked file to be packaged.
    Files.delete(file);
    if (isRuntime) {
      bill.addRuntime();
    } else {
      bill.completeLibraries(Path.of(arguments[3]));
    }
    if (!bill.errors.isEmpty()) {
      throw new IllegalStateException(
          "correct " + arguments[1] + ":\n" + String.join("\n", bill.errors));
    }
    Files.writeString(file, bill.bom.toPrettyString() + "\n");
  }

  private void completeLibraries(Path directory) throws IOException {
    Set<String> shippedJars = new HashSet<>();
    for (JsonNode library : bom.path("components")) {
      String group = library.path("group").asText();
      String jar = library.path("name").asText();
      shippedJars.add(group + ":" + jar);
      Optional<Component> component = licenceList.find(group, jar);
      if (component.isPresent()) {
        addLicences((ObjectNode) library, component.get());
      } else if (!group.equals("io.sealift")) {
        errors.add(group + ":" + jar + " is in the program, but not in the list");
      }
    }
    licenceList.components().forEach(component -> checkComponent(component, shippedJars));
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory, "*.jar")) {
      for (Path jar : jars) {
        checkJar(jar);
      }
    }
  }

  private void addLicences(ObjectNode library, Component component) {
    String jar = library.path("name").asText();
    // Maven's licence ids for this jar. Empty if it recognized none, which skips the comparison.
    List<String> declaredLicences = library.path("licenses").findValuesAsText("id");
    if (!declaredLicences.isEmpty() && !declaredLicences.contains(component.licence())) {
      errors.add(
          jar
              + " is under "
              + String.join(" or ", declaredLicences)
              + ", not "
              + component.licence());
    }
    setLicence(library, component.licence());
    for (BundledCode part : component.partsOf(jar)) {
      addComponent(library, "library", part.name(), part.licence());
    }
  }

  private void checkComponent(Component component, Set<String> shippedJars) {
    Stream.concat(component.jars().stream(), component.parts().stream().map(BundledCode::jar))
        .filter(jar -> !shippedJars.contains(component.name() + ":" + jar))
        .forEach(jar -> errors.add(jar + " is in the list, but not in the program"));
    component
        .licences()
        .filter(licence -> !licenceList.licencesWithText().contains(licence))
        .forEach(licence -> errors.add(component.name() + " needs the text of " + licence));
  }

  private void checkJar(Path file) throws IOException {
    String name = file.getFileName().toString();
    if (name.startsWith("sealift-")) {
      return;
    }
    String jar = name.replaceFirst("-[0-9].*", "");
    if (licenceList.components().stream().noneMatch(component -> component.jars().contains(jar))) {
      errors.add(name + " is in the program, but not in the list");
    }
    try (ZipFile zip = new ZipFile(file.toFile())) {
      if (zip.stream().anyMatch(entry -> entry.getName().endsWith(".so"))
          && licenceList.components().stream()
              .flatMap(component -> component.partsOf(jar).stream())
              .noneMatch(BundledCode::isNative)) {
        errors.add(jar + " has native code that is not in the list");
      }
    }
  }

  private void addRuntime() {
    String version = System.getProperty("java.version");
    addComponent(bom, "platform", ThirdPartyLicenceList.RUNTIME, licenceList.runtime().licence())
        .put("version", Runtime.version().toString())
        .put("publisher", System.getProperty("java.vendor"))
        // Vulnerability databases know all builds of OpenJDK by this name.
        .put("cpe", "cpe:2.3:a:oracle:openjdk:" + version + ":*:*:*:*:*:*:*")
        .put("purl", "pkg:generic/openjdk@" + version);
  }

  private static ObjectNode addComponent(
      JsonNode parent, String type, String name, String licence) {
    ObjectNode component = parent.withArrayProperty("components").addObject();
    setLicence(component.put("type", type).put("name", name), licence);
    return component;
  }

  private static void setLicence(ObjectNode component, String licence) {
    component.putArray("licenses").addObject().put("expression", licence);
  }
}
