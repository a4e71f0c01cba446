package io.sealift.protocol.message;

/**
 * A list of revocations that a site keeps for the head office. Only coordinators read its text.
 *
 * @param signature a coordinator's, of {@link #PURPOSE} and the text
 */
public record SignedRevocations(String text, String signature) {
  public static final String PURPOSE = "sealift/1/revocations";
}
