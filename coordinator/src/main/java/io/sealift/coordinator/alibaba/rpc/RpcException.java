package io.sealift.coordinator.alibaba.rpc;

import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;

/** Refuses a request with an HTTP status and an error code of Alibaba Cloud's API. */
public final class RpcException extends RefusedException {
  private final int status;
  private final String code;
  private final String reason;
  private final transient ResponseFields fields;

  /**
   * Creates a refusal. The code is spelled as Alibaba Cloud documents it, including misspellings.
   */
  public RpcException(int status, String code, String message) {
    this(status, code, message, new ResponseFields());
  }

  private RpcException(int status, String code, String message, ResponseFields fields) {
    super(RefusalReason.INVALID, "", message);
    this.status = status;
    this.code = code;
    this.reason = message;
    this.fields = fields;
  }

  /** Alibaba Cloud answers a successful dry run with an error, to which these fields are added. */
  public static RpcException dryRunPassed(ResponseFields fields) {
    return new RpcException(
        400, "DryRunOperation", "Request validation has been passed with DryRun flag set.", fields);
  }

  public static RpcException missing(String parameter) {
    return new RpcException(
        400,
        "MissingParameter",
        "The input parameter \"%s\" that is mandatory for processing this request is not supplied."
            .formatted(parameter));
  }

  public static RpcException invalid(String parameter) {
    return new RpcException(
        400,
        "InvalidParameter",
        "The specified parameter \"%s\" is not valid.".formatted(parameter));
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  public String reason() {
    return reason;
  }

  ResponseFields fields() {
    return fields;
  }
}
