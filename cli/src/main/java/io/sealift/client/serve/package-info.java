/**
 * Exports the disks of images to hypervisors over NBD. The package {@code client.remote} fetches
 * their blocks from the agents.
 */
@NullMarked
package io.sealift.client.serve;

import org.jspecify.annotations.NullMarked;
