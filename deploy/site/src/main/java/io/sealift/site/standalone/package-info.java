/**
 * Runs a whole cluster in one process, with one directory: broker, coordinator and agents. The
 * roles themselves are in other modules.
 */
@NullMarked
package io.sealift.site.standalone;

import org.jspecify.annotations.NullMarked;
