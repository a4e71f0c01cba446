package io.sealift.coordinator.certificate;

import io.sealift.protocol.api.CertificateJson;

/** A certificate that is in use, and the kind of process or port that presents it. */
public record CertificateInUse(Holder holder, CertificateJson json) {
  /** The kinds of process or port that present a certificate. */
  public enum Holder {
    API("the API"),
    BROKER("Kafka"),
    KAFKA_CLIENT("the coordinator for Kafka"),
    AGENT("an agent");

    private final String displayName;

    Holder(String displayName) {
      this.displayName = displayName;
    }

    /** Returns how messages to users name this certificate holder, such as "the API". */
    public String displayName() {
      return displayName;
    }
  }
}
