/**
 * Reads any byte of a region's images from its agents, through a cache in memory. Reads wait during
 * an outage, and fail when a right is withdrawn. Servers are in {@code cli.serve}.
 */
@NullMarked
package io.sealift.client.remote;

import org.jspecify.annotations.NullMarked;
