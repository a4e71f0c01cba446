/**
 * What several of the agent's ports use: the HTTP server, and users' transfers, which are announced
 * at the control port and run at the block port. Control and data are separate, as in FTP. Tickets
 * are signed capabilities, which the agent checks without asking a coordinator.
 */
@NullMarked
package io.sealift.agent.server;

import org.jspecify.annotations.NullMarked;
