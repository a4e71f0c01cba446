package io.sealift.security.signature;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The signature {@code HMAC-SHA1}, version 1.0, of Alibaba Cloud's RPC requests. The signature is
 * sent as a request parameter, and covers all other parameters. Pure functions.
 *
 * <p>Clients disagree about parameters without a value: most sign them, some leave them out. Both
 * forms are accepted, and every value is always signed.
 */
public final class RpcSignature {
  /** The parameter that carries the signature. */
  public static final String PARAMETER = "Signature";

  private RpcSignature() {}

  /** Returns the string to sign, including parameters with empty values. */
  public static String stringToSign(String method, List<Map.Entry<String, String>> parameters) {
    return stringToSign(method, parameters.stream());
  }

  /** Returns the text to sign, without parameters that have no value. */
  public static String stringToSignWithoutEmpty(
      String method, List<Map.Entry<String, String>> parameters) {
    return stringToSign(method, parameters.stream().filter(pair -> !pair.getValue().isEmpty()));
  }

  private static String stringToSign(String method, Stream<Map.Entry<String, String>> parameters) {
    String canonical =
        Acs3Signature.canonicalQuery(
            parameters.filter(pair -> !pair.getKey().equals(PARAMETER)).toList());
    return method + "&%2F&" + Acs3Signature.percentEncode(canonical);
  }

  /** Returns the signature in base64. */
  public static String sign(String secret, String stringToSign) {
    return Hmacs.hmacSha1Base64(secret + "&", stringToSign);
  }

  /**
   * Whether {@code signature} is a valid signature of any of the strings. Compares in constant
   * time.
   */
  public static boolean matches(String secret, Set<String> stringsToSign, String signature) {
    boolean matches = false;
    for (String text : stringsToSign) {
      matches |= Hmacs.equal(sign(secret, text), signature);
    }
    return matches;
  }
}
