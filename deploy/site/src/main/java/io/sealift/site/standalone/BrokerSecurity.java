package io.sealift.site.standalone;

import java.util.List;
import java.util.Map;

/** Decides which clients an embedded broker accepts. */
public sealed interface BrokerSecurity permits CertificateSecurity, PasswordSecurity {
  /** Returns the settings that replace those of a broker without security. */
  Map<String, String> settings(Map<String, String> clear);

  /** The users of new storage, in the form of {@code kafka-storage format --add-scram}. */
  default List<String> credentials() {
    return List.of();
  }
}
