package io.sealift.protocol.message;

/**
 * Says that an agent can open tunnels through the head office's port, and can be reached through
 * them.
 *
 * @param atHeadOffice whether it runs beside the coordinator. Any other agent must dial back, so
 *     its blocks cross the head office's link
 */
public record TunnelAccess(boolean atHeadOffice) {}
