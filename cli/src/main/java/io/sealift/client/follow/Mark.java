package io.sealift.client.follow;

import io.sealift.protocol.view.DecisionStamp;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Says that Sealift has created an object, and from what. Clones inherit the text of their
 * template, so the text also names something that a clone does not inherit, such as a UUID.
 *
 * @param image as the user has named it, without a version
 * @param name the name on the platform
 * @param content changes with the build, the destination and the settings
 * @param seen the last decision about the image when the object was made. A host that has lost its
 *     files still knows this one
 */
public record Mark(String image, int version, String name, String content, DecisionStamp seen) {
  private static final Pattern TEXT =
      Pattern.compile(
          "sealift (\\S+):([0-9]{1,9}) as (\\S+) content (\\S+) object (\\S+)"
              + " seen ([0-9]{1,18})-([0-9]{1,18})");

  /** Returns the mark in a text, if it was written for this object. */
  static Optional<Mark> in(String text, String object) {
    return TEXT.matcher(text)
        .results()
        .filter(parts -> parts.group(5).equals(object))
        .map(
            it ->
                new Mark(
                    it.group(1),
                    Integer.parseInt(it.group(2)),
                    it.group(3),
                    it.group(4),
                    new DecisionStamp(Long.parseLong(it.group(6)), Long.parseLong(it.group(7)))))
        .findFirst();
  }

  String text(String object) {
    return "sealift %s as %s content %s object %s seen %s-%s"
        .formatted(source(), name, content, object, seen.journal(), seen.sequence());
  }

  /**
   * Refuses numbers of the head office that {@link #in} would not read back. Each pass would then
   * add another template, and remove none.
   */
  void requireReadable() throws IOException {
    if (!in(text("object"), "object").equals(Optional.of(this))) {
      throw new IOException(
          "the cluster offers %s with an impossible number or time; tell your administrator, because the head office may be compromised"
              .formatted(source()));
    }
  }

  /** Whether both describe the same template, whenever they were written. */
  boolean isSameAs(Mark other) {
    return source().equals(other.source())
        && name.equals(other.name)
        && content.equals(other.content);
  }

  /** As {@code web:7}. */
  String source() {
    return image + ":" + version;
  }

  /** Names a template that is not the current one, as {@code web.v7}. Users call VMs web-7. */
  String numberedName() {
    return name + ".v" + version;
  }
}
