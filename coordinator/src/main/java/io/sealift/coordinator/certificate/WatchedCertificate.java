package io.sealift.coordinator.certificate;

import io.sealift.protocol.api.CertificateJson;

/** A certificate that is in use, and the kind of process or port that presents it. */
public record WatchedCertificate(Holder holder, CertificateJson json) {
  /** The kinds of holder. */
  public enum Holder {
    API("the API"),
    BROKER("Kafka"),
    KAFKA_CLIENT("the coordinator for Kafka"),
    AGENT("an agent");

    private final String words;

    Holder(String words) {
      this.words = words;
    }

    /** The holder's name in a message. */
    public String words() {
      return words;
    }
  }
}
