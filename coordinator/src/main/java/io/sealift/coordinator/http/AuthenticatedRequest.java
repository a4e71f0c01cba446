package io.sealift.coordinator.http;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.model.AccountId;
import io.sealift.model.TraceParent;

/** An authenticated request to the REST API or to the Alibaba RPC API. */
public interface AuthenticatedRequest {
  AccountId account();

  CallerIdentity identity();

  TraceParent trace();

  RequestedChange change();
}
