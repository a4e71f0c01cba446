package io.sealift.coordinator.account;

/** Whether the API accepts requests with signature version 1, which uses HMAC-SHA1. */
public enum LegacySignaturePolicy {
  ACCEPTED,
  REFUSED
}
