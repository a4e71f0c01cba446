/** Decisions about damage: scrubs, checks and repairs. */
@NullMarked
package io.sealift.coordinator.job.scrub;

import org.jspecify.annotations.NullMarked;
