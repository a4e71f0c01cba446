/**
 * The block port (segments, users' transfers), the control port (grants, announcements) and the
 * management port (metrics, health).
 */
@NullMarked
package io.sealift.agent.server;

import org.jspecify.annotations.NullMarked;
