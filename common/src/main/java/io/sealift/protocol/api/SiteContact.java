package io.sealift.protocol.api;

/** Whether the head office hears a site. */
public enum SiteContact {
  ONLINE,
  /** The site is silent, but only briefly, or the head office has just begun to listen again. */
  RECONNECTING,
  /** An outage of the head office or at the site's hub explains the silence. */
  UNKNOWN,
  OFFLINE,
  /** The region was added, but no machine has joined it yet. */
  NOT_JOINED
}
