package io.sealift.security.signature;

import io.sealift.model.digest.Hashes;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The signature {@code ACS3-HMAC-SHA256} of Alibaba Cloud's V3 request signing, for RPC and REST
 * requests. Pure functions.
 */
public final class Acs3Signature {
  /** The scheme of the {@code Authorization} header. */
  public static final String ALGORITHM = "ACS3-HMAC-SHA256";

  private Acs3Signature() {}

  /**
   * Returns the normalized text that the signature covers: method, path, sorted query, the headers
   * named in {@code signedHeaders}, and the body's hash. The request must carry that hash in the
   * header {@code x-acs-content-sha256}.
   */
  public static String canonicalRequest(SignedRequest request, List<String> signedHeaders) {
    TreeSet<String> names = new TreeSet<>(signedHeaders);
    String headers =
        names.stream()
            .map(name -> name + ":" + request.headers().getOrDefault(name, "").strip() + "\n")
            .collect(Collectors.joining());
    return String.join(
        "\n",
        request.method(),
        request.path(),
        canonicalQuery(request.query()),
        headers,
        String.join(";", names),
        request.headers().getOrDefault("x-acs-content-sha256", ""));
  }

  /** Returns the signature of a canonical request, in lower-case hexadecimal. */
  public static String sign(String secret, String canonicalRequest) {
    return Hmacs.hmacSha256Hex(secret, stringToSign(canonicalRequest));
  }

  /** Returns the text to sign: the scheme and the hash of the canonical request. */
  public static String stringToSign(String canonicalRequest) {
    return ALGORITHM + "\n" + Hashes.sha256Hex(canonicalRequest.getBytes(StandardCharsets.UTF_8));
  }

  /** Whether the given signature is correct for the request. Compares in constant time. */
  public static boolean matches(String secret, String canonicalRequest, String signature) {
    return Hmacs.equal(sign(secret, canonicalRequest), signature);
  }

  /**
   * Returns the headers to add to a request, including {@code Authorization}. The request must
   * already have a {@code host} header.
   */
  public static Map<String, String> headersFor(
      SignedRequest request, byte[] body, AccessKey key, String date, String nonce) {
    TreeMap<String, String> addedHeaders = new TreeMap<>();
    addedHeaders.put("x-acs-date", date);
    addedHeaders.put("x-acs-signature-nonce", nonce);
    addedHeaders.put("x-acs-content-sha256", Hashes.sha256Hex(body));
    TreeMap<String, String> allHeaders = new TreeMap<>(request.headers());
    allHeaders.putAll(addedHeaders);
    SignedRequest completeRequest =
        new SignedRequest(request.method(), request.path(), request.query(), allHeaders);
    List<String> signedHeaders =
        allHeaders.keySet().stream()
            .filter(name ->
                name.equals("host") || name.equals("content-type") || name.startsWith("x-acs-"))
            .toList();
    String signature = sign(key.secret(), canonicalRequest(completeRequest, signedHeaders));
    addedHeaders.put(
        "authorization",
        "%s Credential=%s,SignedHeaders=%s,Signature=%s"
            .formatted(ALGORITHM, key.id(), String.join(";", signedHeaders), signature));
    return addedHeaders;
  }

  static String canonicalQuery(List<Map.Entry<String, String>> query) {
    // Sort the pairs before joining them. As joined text, "ResourceId.10=" would wrongly come
    // before "ResourceId.1=".
    return query.stream()
        .sorted(Map.Entry.<String, String>comparingByKey().thenComparing(Map.Entry::getValue))
        .map(entry -> percentEncode(entry.getKey()) + "=" + percentEncode(entry.getValue()))
        .collect(Collectors.joining("&"));
  }

  /**
   * Encodes text as RFC 3986 requires: everything except letters, digits and {@code - . _ ~}
   * becomes upper-case percent escapes of UTF-8.
   */
  static String percentEncode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }

  /**
   * Parses an {@code Authorization} header of this scheme. Its fields may be in any order.
   *
   * @throws IllegalArgumentException if the header has another scheme, or does not have exactly the
   *     three required fields
   */
  public static Authorization parse(String header) {
    if (!header.startsWith(ALGORITHM + " ")) {
      throw new IllegalArgumentException("authorization scheme must be " + ALGORITHM);
    }
    TreeMap<String, String> fields = new TreeMap<>();
    for (String field : header.substring(ALGORITHM.length() + 1).split(",", -1)) {
      int equalsIndex = field.indexOf('=');
      if (equalsIndex < 1
          || fields.put(
                  field.substring(0, equalsIndex).strip(), field.substring(equalsIndex + 1).strip())
              != null) {
        throw new IllegalArgumentException("authorization header is malformed");
      }
    }
    String credential = fields.get("Credential");
    String signedHeaders = fields.get("SignedHeaders");
    String signature = fields.get("Signature");
    if (credential == null || signedHeaders == null || signature == null || fields.size() != 3) {
      throw new IllegalArgumentException(
          "authorization header needs Credential, SignedHeaders and Signature");
    }
    return new Authorization(
        credential, List.of(signedHeaders.toLowerCase(Locale.ROOT).split(";", -1)), signature);
  }

  /** The content of an {@code Authorization} header. */
  public record Authorization(String accessKeyId, List<String> signedHeaders, String signature) {
    public Authorization {
      signedHeaders = List.copyOf(signedHeaders);
    }
  }
}
