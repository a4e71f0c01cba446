/**
 * Assembles the coordinator's HTTP server. Requests and responses are defined in the subpackages
 * and in {@code alibaba}. Both build on {@code http}.
 *
 * <p>One Vert.x server offers the REST API, the Alibaba Cloud RPC APIs and the console. Reads and
 * writes take separate paths, as in CQRS: a read uses this coordinator's view of the journal, and a
 * write becomes a command that the engine decides. So every coordinator can serve requests. Event
 * loops do the I/O, and a bounded worker pool does the rest.
 */
@NullMarked
package io.sealift.coordinator.api;

import org.jspecify.annotations.NullMarked;
