package io.sealift.agent.snapshot;

/**
 * How the source computes a patch: from its own copy of the older version, or from a site's
 * fingerprints of that version.
 */
public enum PatchKind {
  /** The source has the older version too. All sites with the version get the same patch. */
  SHARED,
  /**
   * The source uses the page fingerprints that one site has sent. Only that site gets the patch.
   */
  FINGERPRINT_BASED
}
