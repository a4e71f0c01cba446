/**
 * The commands that log in to a cluster, switch between saved clusters (contexts), show a cluster's
 * status, and open its web console.
 */
@NullMarked
package io.sealift.cli.context;

import org.jspecify.annotations.NullMarked;
