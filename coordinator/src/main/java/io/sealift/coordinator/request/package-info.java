/**
 * Exchanges data about received requests between coordinators, so that a signed request is accepted
 * only once in the whole cluster, and so that each coordinator can show the whole audit log.
 */
@NullMarked
package io.sealift.coordinator.request;

import org.jspecify.annotations.NullMarked;
