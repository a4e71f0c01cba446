/**
 * Validates changes of images, tags, stacks, encryption keys and regions. None of these changes
 * transfers data.
 */
@NullMarked
package io.sealift.coordinator.policy.catalog;

import org.jspecify.annotations.NullMarked;
