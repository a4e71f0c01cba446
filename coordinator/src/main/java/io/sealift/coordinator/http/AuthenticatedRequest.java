package io.sealift.coordinator.http;

import io.sealift.coordinator.account.Identity;
import io.sealift.model.AccountId;
import io.sealift.model.TraceParent;

/** A request that passed the authentication of its interface. */
public interface AuthenticatedRequest {
  AccountId account();

  Identity identity();

  TraceParent trace();
}
