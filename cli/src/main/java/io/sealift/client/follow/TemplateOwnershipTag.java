package io.sealift.client.follow;

import io.sealift.protocol.view.DecisionSequenceNumber;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An ownership tag: text on a platform's template that records that Sealift created it, and from
 * which version. A clone inherits this text. To tell the two apart, the text also contains an id
 * that a clone does not inherit, such as the template's UUID.
 *
 * @param image the image name as the user typed it, without a version
 * @param name the name on the platform
 * @param contentHash a hash of the build, the destination and the settings
 * @param sequenceNumber the newest coordinator decision about the image when the template was
 *     created; it protects against rollback even if the host loses its state file
 */
public record TemplateOwnershipTag(
    String image,
    int version,
    String name,
    String contentHash,
    DecisionSequenceNumber sequenceNumber) {
  private static final String MISLABELLED = "mislabelled";
  private static final Pattern TAG_PATTERN =
      Pattern.compile(
          "sealift (\\S+):([0-9]{1,9}) as (\\S+) content (\\S+) object (\\S+)"
              + " seen ([0-9]{1,18})-([0-9]{1,18})");

  /**
   * Parses the ownership tag of one VM or image from {@code text}.
   *
   * @param objectId the id of that VM or image on its platform. Tags with another id are ignored,
   *     such as one that a clone inherited from its template
   */
  static Optional<TemplateOwnershipTag> parse(String text, String objectId) {
    return TAG_PATTERN
        .matcher(text)
        .results()
        .filter(match -> match.group(5).equals(objectId))
        .map(match ->
            new TemplateOwnershipTag(
                match.group(1),
                Integer.parseInt(match.group(2)),
                match.group(3),
                match.group(4),
                new DecisionSequenceNumber(
                    Long.parseLong(match.group(6)), Long.parseLong(match.group(7)))))
        .findFirst();
  }

  String text(String objectId) {
    return "sealift %s as %s content %s object %s seen %s-%s"
        .formatted(
            source(),
            name,
            contentHash,
            objectId,
            sequenceNumber.journal(),
            sequenceNumber.sequence());
  }

  /**
   * Checks that this tag can be parsed after it is written. Otherwise, {@code image follow} would
   * not recognize its own template, and would add a duplicate on every run.
   */
  void requireReadable() throws IOException {
    if (!parse(text("object"), "object").equals(Optional.of(this))) {
      throw new IOException(
          "the cluster offers %s with an impossible number or time; tell your administrator, because the head office may be compromised"
              .formatted(source()));
    }
  }

  /**
   * Whether both tags name the same image version, template name and content hash. Ignores {@link
   * #sequenceNumber}, the number of the release or rollback decision that a tag records.
   */
  boolean isSameAs(TemplateOwnershipTag other) {
    return source().equals(other.source())
        && name.equals(other.name)
        && contentHash.equals(other.contentHash);
  }

  /**
   * Returns the tag of a template with a format that contradicts its bytes. No wanted template has
   * it.
   */
  TemplateOwnershipTag asMislabelled() {
    return new TemplateOwnershipTag(image, version, name, MISLABELLED, sequenceNumber);
  }

  boolean isMislabelled() {
    return contentHash.equals(MISLABELLED);
  }

  /** Returns the image's name and version, such as {@code web:7}. */
  String source() {
    return image + ":" + version;
  }

  /**
   * Names a template that is not the current one, as {@code web.v7}. The form {@code web-7} would
   * clash with typical VM names.
   */
  String numberedName() {
    return name + ".v" + version;
  }
}
