/**
 * The resources of the REST API, one class each, as docs/dev/rest-api.md describes them. Contains
 * no HTTP handling.
 */
@NullMarked
package io.sealift.coordinator.api.rest;

import org.jspecify.annotations.NullMarked;
