/** Why a request is refused: the same reasons and texts for every interface. */
@NullMarked
package io.sealift.api;

import org.jspecify.annotations.NullMarked;
