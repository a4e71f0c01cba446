/** Decisions about versions: replication, releases and retention. */
@NullMarked
package io.sealift.coordinator.job.version;

import org.jspecify.annotations.NullMarked;
