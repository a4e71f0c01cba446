package io.sealift.agent.kms;

/** The whole key service of one region: a catalogue, and the wrapper that obeys it. */
public interface Kms extends KeyWrapper, KeyCatalog {
  @Override
  default Kms on(KeyWork work) {
    return this;
  }
}
