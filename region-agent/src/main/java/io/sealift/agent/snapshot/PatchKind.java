package io.sealift.agent.snapshot;

/** What a source knows of the older version that a patch is for. */
public enum PatchKind {
  /** The source has the older version too. All sites with the version get the same patch. */
  SHARED,
  /**
   * The source uses the page fingerprints that one site has sent. Only that site gets the patch.
   */
  SURVEYED
}
