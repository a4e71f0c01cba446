/**
 * Starts the clusters of system tests. {@link Cluster} is the interface, and names its four
 * drivers. Keeps out tests of the product.
 */
@NullMarked
package io.sealift.system.harness;

import org.jspecify.annotations.NullMarked;
