package io.sealift.protocol.message;

/**
 * Says that an agent can open tunnels through the head office's port, and can be reached through
 * them.
 *
 * @param atHeadOffice whether it runs in the head office's network. The blocks of any other agent
 *     cross the head office's link twice. Coordinators believe this claim only for the regions in
 *     their settings
 */
public record TunnelAccess(boolean atHeadOffice) {}
