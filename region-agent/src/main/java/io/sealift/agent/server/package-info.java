/**
 * The block port (segments, users' transfers), the control port (grants, announcements) and the
 * management port (metrics, health). Control and data are separate, as in FTP. The control port
 * uses TLS and carries the keys. The block port is plain HTTP, because its payload is already
 * encrypted, so the kernel can send files with {@code sendfile}. Tickets are signed capabilities,
 * which the agent checks without asking a coordinator.
 */
@NullMarked
package io.sealift.agent.server;

import org.jspecify.annotations.NullMarked;
