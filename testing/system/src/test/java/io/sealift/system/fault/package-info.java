/**
 * Runs whole clusters of real processes under faults that a seed chooses. Keeps out tests of a
 * single fault.
 */
@NullMarked
package io.sealift.system.fault;

import org.jspecify.annotations.NullMarked;
