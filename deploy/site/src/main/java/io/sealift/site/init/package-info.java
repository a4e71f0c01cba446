/** Prepares a cluster before its roles start: creates certificates, topics and access rules. */
@NullMarked
package io.sealift.site.init;

import org.jspecify.annotations.NullMarked;
