package io.sealift.runtime.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Reads files from the program's jars. */
public final class ClasspathResources {
  private ClasspathResources() {}

  /** Reads a resource next to a class. A missing one is a defect of the build. */
  public static byte[] bytes(Class<?> owner, String name) {
    try (InputStream file = owner.getResourceAsStream(name)) {
      if (file == null) {
        throw new IllegalStateException("the resource %s is missing".formatted(name));
      }
      return file.readAllBytes();
    } catch (IOException e) {
      throw new IllegalStateException("cannot read the resource " + name, e);
    }
  }

  public static String text(Class<?> owner, String name) {
    return new String(bytes(owner, name), StandardCharsets.UTF_8);
  }
}
