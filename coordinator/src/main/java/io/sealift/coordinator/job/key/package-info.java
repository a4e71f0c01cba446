/** Decisions about keys and key rings. */
@NullMarked
package io.sealift.coordinator.job.key;

import org.jspecify.annotations.NullMarked;
