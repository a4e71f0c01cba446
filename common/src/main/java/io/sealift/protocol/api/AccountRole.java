package io.sealift.protocol.api;

/** The permissions of an account. A viewer can only read. Only administrators manage accounts. */
public enum AccountRole {
  ADMINISTRATOR,
  OPERATOR,
  VIEWER
}
