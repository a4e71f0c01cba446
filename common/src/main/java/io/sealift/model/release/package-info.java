/**
 * The releases of Sealift itself, and data that only a newer one can use. Releases of image
 * versions do not belong here.
 */
@NullMarked
package io.sealift.model.release;

import org.jspecify.annotations.NullMarked;
