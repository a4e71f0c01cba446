/**
 * Request handling that the REST API and the Alibaba RPC interface build on: limits, signatures,
 * strict JSON, errors and event streams. Contains no resources.
 */
@NullMarked
package io.sealift.coordinator.http;

import org.jspecify.annotations.NullMarked;
