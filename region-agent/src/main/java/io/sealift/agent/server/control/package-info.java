/**
 * The control port, which uses TLS and carries the keys: grants, manifests, the hosts' API, and
 * announcements of users' transfers.
 */
@NullMarked
package io.sealift.agent.server.control;

import org.jspecify.annotations.NullMarked;
