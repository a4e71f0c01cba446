package io.sealift.coordinator.alibaba.rpc;

import io.sealift.coordinator.account.AuthenticationResult;
import io.sealift.coordinator.account.AuthenticationResult.SignatureInfo;
import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.LegacySignaturePolicy;
import io.sealift.coordinator.account.SignatureDateParser;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.Acs3Signature;
import io.sealift.security.signature.RpcSignature;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Authenticates the sender of a request by its Alibaba Cloud signature: ACS3-HMAC-SHA256 in the
 * headers, or the legacy HMAC-SHA1 in the parameters.
 */
public record RpcAuthenticator(
    Authenticator authenticator, LegacySignaturePolicy legacySignaturePolicy) {
  /**
   * The protocol parameters that a request with the legacy HMAC-SHA1 signature has in addition to
   * its action's parameters.
   */
  static final Set<String> PROTOCOL_PARAMETERS =
      Set.of(
          "Action",
          "Version",
          "Format",
          "AccessKeyId",
          "SecurityToken",
          "Signature",
          "SignatureMethod",
          "SignatureVersion",
          "SignatureNonce",
          "SignatureType",
          "Timestamp");

  private static final Set<String> SIGNED_HEADERS = Set.of("x-acs-action", "x-acs-version");

  /** Authenticates the sender. Refuses a request that this coordinator has accepted before. */
  AuthenticationResult authenticate(RpcRequest request, Instant now) {
    return request.isHeaderSigned()
        ? authenticateByHeaders(request, now)
        : authenticateByParameters(request, now);
  }

  private AuthenticationResult authenticateByHeaders(RpcRequest request, Instant now) {
    AuthenticationResult authentication =
        withSignatureDiagnostics(
            () -> authenticator.authenticate(request.request(), SIGNED_HEADERS, now),
            () -> stringToSign(request));
    if (!authenticator.bodyMatches(request.request(), request.body().getBytes())) {
      throw new RpcException(
          400, "SignatureDoesNotMatch", "x-acs-content-sha256 is not the SHA-256 of the body.");
    }
    return authentication;
  }

  private static String stringToSign(RpcRequest request) {
    List<String> signedHeaders =
        Acs3Signature.parse(request.header("authorization")).signedHeaders();
    return Acs3Signature.stringToSign(
        Acs3Signature.canonicalRequest(request.request(), signedHeaders));
  }

  private AuthenticationResult authenticateByParameters(RpcRequest request, Instant now) {
    if (legacySignaturePolicy == LegacySignaturePolicy.REFUSED) {
      throw new RpcException(
          400, "IncompleteSignature", "This service takes the signature ACS3-HMAC-SHA256 only.");
    }
    RpcParameters parameters = RpcParameters.of(request.parameters());
    String accessKeyId = parameters.required("AccessKeyId");
    String signature = parameters.required("Signature");
    String nonce = parameters.required("SignatureNonce");
    String timestamp =
        parameters.text("Timestamp").orElseThrow(() -> RpcException.missing("TimeStamp"));
    requireValue(parameters, "SignatureMethod", "HMAC-SHA1");
    requireValue(parameters, "SignatureVersion", "1.0");
    // Some clients send these two parameters empty, so only a value is refused.
    if (parameters.text("SignatureType").isPresent()
        || parameters.text("SecurityToken").isPresent()) {
      throw new RpcException(
          400, "UnsupportedParameter", "Bearer and security tokens are not supported.");
    }
    Instant date =
        SignatureDateParser.parse(timestamp)
            .orElseThrow(() ->
                new RpcException(
                    400,
                    "IllegalTimestamp",
                    "The input parameter \"Timestamp\" " + SignatureDateParser.FORMAT_HINT + "."));
    List<Map.Entry<String, String>> pairs = request.parameters();
    String method = request.request().method();
    Set<String> stringsToSign = new LinkedHashSet<>();
    stringsToSign.add(RpcSignature.stringToSign(method, pairs));
    stringsToSign.add(RpcSignature.stringToSignWithoutEmpty(method, pairs));
    SignatureInfo signatureInfo = new SignatureInfo(accessKeyId, nonce, date);
    return withSignatureDiagnostics(
        () -> authenticator.authenticate(signatureInfo, stringsToSign, signature, now),
        () -> stringsToSign.iterator().next());
  }

  private static void requireValue(RpcParameters parameters, String name, String expected) {
    if (!parameters.required(name).equals(expected)) {
      throw new RpcException(
          400, "InvalidParamater", "The specified parameter \"%s\" is not valid.".formatted(name));
    }
  }

  /**
   * Runs a signature check. If the signature is wrong, adds the server's string to sign to the
   * error, so that clients can compare it with the string that they signed.
   */
  private static AuthenticationResult withSignatureDiagnostics(
      Supplier<AuthenticationResult> check, Supplier<String> stringToSign) {
    try {
      return check.get();
    } catch (RefusedException e) {
      if (e.refusal().reason() != RefusalReason.WRONG_SIGNATURE) {
        throw e;
      }
      throw new RpcException(
          400,
          "SignatureDoesNotMatch",
          "Specified signature does not match our calculation. server string to sign is:"
              + stringToSign.get());
    }
  }
}
