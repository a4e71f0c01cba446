/** Tests of the scripts that choose which tests run. Tests of the product do not belong here. */
@NullMarked
package io.sealift.system.plan;

import org.jspecify.annotations.NullMarked;
