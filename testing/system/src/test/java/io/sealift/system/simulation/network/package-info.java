/**
 * The sockets and the disks below a simulated agent, and the calls of users and hosts to its ports.
 * The agent's servers, handlers and store are the real ones, so no rule of theirs belongs here.
 */
@NullMarked
package io.sealift.system.simulation.network;

import org.jspecify.annotations.NullMarked;
