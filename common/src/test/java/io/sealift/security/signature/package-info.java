/** Facts about request signatures, by published vectors. Keeps out HTTP. */
@NullMarked
package io.sealift.security.signature;

import org.jspecify.annotations.NullMarked;
