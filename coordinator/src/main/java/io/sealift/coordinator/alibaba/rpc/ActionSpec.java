package io.sealift.coordinator.alibaba.rpc;

import io.sealift.coordinator.account.Authenticator.ReplayEffect;
import io.sealift.coordinator.alibaba.rpc.ParameterRule.Honoured;
import io.sealift.coordinator.alibaba.rpc.ParameterRule.Ignored;
import io.sealift.coordinator.alibaba.rpc.ParameterRule.Optionality;
import io.sealift.coordinator.alibaba.rpc.ParameterRule.Refused;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Declares an action (operation) of an Alibaba Cloud API, and how it handles each parameter. A
 * request with an undeclared parameter is refused, so no parameter is ignored silently. The
 * exception is {@code RegionId}, which some clients add to every request.
 */
public final class ActionSpec {
  /**
   * The remark in the generated API reference for {@code OwnerId} and similar ignored parameters,
   * which old clients send with every request.
   */
  static final String LEGACY_NOTE = "legacy";

  /** The label that marks Sealift-only parameters in the generated API reference. */
  static final String ADDED_NOTE = "added";

  static final int DEFAULT_MAX_BODY_BYTES = 64 << 10;

  private static final String CLIENT_TOKEN = "ClientToken";
  private static final String NOT_SUPPORTED =
      "The parameter \"%s\" is not supported by this service.";
  // Percent-encoding can turn one byte of a form value into three.
  private static final int ESCAPE_BYTES = 3;
  private static final Pattern INDEX = Pattern.compile("\\.[1-9][0-9]{0,3}(?=\\.|$)");

  /** The permission that an action needs. */
  public enum Access {
    LOOK,
    CHANGE
  }

  private final AlibabaProduct product;
  private final String name;
  private final Access access;
  private final Function<RpcCall, CompletionStage<ResponseFields>> handler;
  private final Map<String, ParameterRule> rules = new LinkedHashMap<>();

  private RpcException forbiddenError =
      new RpcException(
          403,
          "Forbidden.RAM",
          "User not authorized to operate on the specified resource, or this API doesn't support"
              + " RAM.");
  private int maxBodyBytes = DEFAULT_MAX_BODY_BYTES;

  ActionSpec(
      AlibabaProduct product,
      String name,
      Access access,
      Function<RpcCall, CompletionStage<ResponseFields>> handler) {
    this.product = product;
    this.name = name;
    this.access = access;
    this.handler = handler;
    for (String legacyParameter :
        new String[] {"OwnerId", "OwnerAccount", "ResourceOwnerId", "ResourceOwnerAccount"}) {
      ignored(legacyParameter, LEGACY_NOTE);
    }
    if (product == AlibabaProduct.KMS) {
      honoured("RegionId"); // Optional, because the host name may contain the region instead.
      forbiddenAs("Forbidden.NoPermission", "This operation is forbidden by permission system.");
    }
  }

  public ActionSpec required(String... names) {
    for (String parameter : names) {
      add(new ParameterRule(parameter, new Honoured(Optionality.REQUIRED), ""));
    }
    return this;
  }

  /** Adds optional parameters that work as Alibaba Cloud documents them. */
  public ActionSpec honoured(String... names) {
    for (String parameter : names) {
      add(new ParameterRule(parameter, new Honoured(Optionality.OPTIONAL), ""));
    }
    return this;
  }

  /** Declares optional parameters that are Sealift's extensions to Alibaba Cloud's API. */
  public ActionSpec added(String... names) {
    for (String parameter : names) {
      add(new ParameterRule(parameter, new Honoured(Optionality.OPTIONAL), ADDED_NOTE));
    }
    return this;
  }

  /**
   * Declares a parameter that is accepted but ignored. If {@code allowedValues} is not empty, the
   * value must be one of those words.
   */
  public ActionSpec ignored(String parameter, String reason, String... allowedValues) {
    return add(new ParameterRule(parameter, new Ignored(Set.of(allowedValues)), reason));
  }

  /** Declares a boolean parameter that is validated but ignored. */
  public ActionSpec ignoredFlag(String parameter, String reason) {
    return ignored(parameter, reason, "true", "True", "false", "False");
  }

  public ActionSpec refused(String parameter, int status, String code, String message) {
    return add(new ParameterRule(parameter, new Refused(status, code, message), ""));
  }

  /** Adds parameters that the action refuses as not supported. */
  public ActionSpec unsupported(String... names) {
    for (String parameter : names) {
      refused(parameter, 400, "UnsupportedParameter", NOT_SUPPORTED.formatted(parameter));
    }
    return this;
  }

  /**
   * Returns whether replaying the request would change anything. A replay is harmless if the action
   * only reads, or if the request has an idempotency token ({@code ClientToken}) that the action
   * supports.
   */
  ReplayEffect replayEffect(RpcParameters parameters) {
    @Nullable ParameterRule tokenRule = rules.get(CLIENT_TOKEN);
    boolean isIdempotent =
        tokenRule != null
            && tokenRule.treatment() instanceof Honoured
            && parameters.text(CLIENT_TOKEN).isPresent();
    return access == Access.LOOK || isIdempotent ? ReplayEffect.NONE : ReplayEffect.SOME;
  }

  /**
   * Raises the size limit of the request body, to make room for a parameter value of up to {@code
   * bytes} bytes.
   */
  public ActionSpec withLongText(int bytes) {
    maxBodyBytes = DEFAULT_MAX_BODY_BYTES + ESCAPE_BYTES * bytes;
    return this;
  }

  /** Sets the error for callers without permission. Pass Alibaba Cloud's exact code and message. */
  public ActionSpec forbiddenAs(String code, String message) {
    forbiddenError = new RpcException(403, code, message);
    return this;
  }

  RpcException forbidden() {
    return forbiddenError;
  }

  /**
   * Adds the ECS tag parameters {@code Tag.N.Key} and {@code Tag.N.Value}, and their lower-case
   * variants.
   */
  public ActionSpec tagged() {
    return honoured("Tag.N.Key", "Tag.N.Value", "Tag.N.key", "Tag.N.value");
  }

  private ActionSpec add(ParameterRule rule) {
    rules.put(rule.name(), rule);
    return this;
  }

  /**
   * Checks a request's parameters against this declaration.
   *
   * @throws RpcException with {@code UnsupportedParameter} for an undeclared parameter, or the
   *     documented code for a missing, invalid or refused one
   */
  public void check(RpcParameters parameters) {

    for (String parameterName : parameters.names()) {
      checkParameter(parameterName, parameters);
    }
    for (ParameterRule rule : rules.values()) {
      if (rule.treatment() instanceof Honoured honoured
          && honoured.optionality() == Optionality.REQUIRED
          && !isPresent(rule.name(), parameters)) {
        throw RpcException.missing(rule.name());
      }
    }
  }

  private void checkParameter(String parameterName, RpcParameters parameters) {
    String normalizedName = INDEX.matcher(parameterName).replaceAll(".N");
    @Nullable ParameterRule rule = rules.get(normalizedName);
    if (rule == null && normalizedName.equals("RegionId")) {
      return; // Some clients add RegionId to every request, so always accept it.
    }
    if (rule == null) {
      throw new RpcException(
          400,
          "UnsupportedParameter",
          NOT_SUPPORTED.formatted(RpcParameters.printable(parameterName)));
    }
    // Refuse the parameter only if it has a value, because clients send unset parameters as empty.
    if (rule.treatment() instanceof Refused refused && parameters.text(parameterName).isPresent()) {
      throw new RpcException(refused.status(), refused.code(), refused.message());
    }
    if (rule.treatment() instanceof Ignored ignored
        && !parameters.text(parameterName).map(ignored::accepts).orElse(true)) {
      throw RpcException.invalid(parameterName);
    }
  }

  private static boolean isPresent(String name, RpcParameters parameters) {
    return name.contains(".N")
        ? parameters.text(name.replace(".N", ".1")).isPresent()
        : parameters.text(name).isPresent();
  }

  /** The limit for a request's body as sent, in bytes. */
  int maxBodyBytes() {
    return maxBodyBytes;
  }

  public AlibabaProduct product() {
    return product;
  }

  public String name() {
    return name;
  }

  public Access access() {
    return access;
  }

  public Collection<ParameterRule> rules() {
    return Collections.unmodifiableCollection(rules.values());
  }

  /**
   * Returns the fields of the response, without the request id. Throws {@link RpcException} to
   * refuse the request.
   */
  CompletionStage<ResponseFields> run(RpcCall call) {
    return handler.apply(call);
  }
}
