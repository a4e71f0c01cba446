/**
 * Offers images to hypervisors: as files by URL, and as disks over NBD. {@code cli.remote} reads
 * them.
 */
@NullMarked
package io.sealift.client.serve;

import org.jspecify.annotations.NullMarked;
