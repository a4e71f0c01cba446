/** Whole clusters of real roles in virtual time. Opens no socket, and starts no process. */
@NullMarked
package io.sealift.system.simulation;

import org.jspecify.annotations.NullMarked;
