/**
 * Plans the copies and the releases that a replication rule requires. Deletions belong in {@code
 * retention}.
 */
@NullMarked
package io.sealift.coordinator.policy.replication;

import org.jspecify.annotations.NullMarked;
