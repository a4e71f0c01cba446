/**
 * Assembles the coordinator's HTTP server. Requests and responses are defined in the subpackages
 * and in {@code alibaba}. Both build on {@code http}.
 */
@NullMarked
package io.sealift.coordinator.api;

import org.jspecify.annotations.NullMarked;
