package io.sealift.agent.kms;

/** The whole key service of one region: it manages keys, and wraps data keys with them. */
public interface Kms extends KeyWrapper, KeyCatalog {
  @Override
  default Kms on(KeyAuditContext auditContext) {
    return this;
  }
}
