/**
 * Request handling that all resources share: limits, signatures, strict JSON, errors and event
 * streams. Contains no resources.
 */
@NullMarked
package io.sealift.coordinator.http;

import org.jspecify.annotations.NullMarked;
