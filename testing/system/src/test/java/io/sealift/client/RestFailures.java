package io.sealift.client;

import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.Refusal;

/** Gives tests in other packages the exception that the API client throws for a refusal. */
public final class RestFailures {
  private RestFailures() {}

  public static RestFailure of(Refusal refusal) {
    return new RestFailure(refusal.code().status(), ErrorJson.of(refusal, ""));
  }
}
