/** Decides when a test of any module may be skipped. Fixtures and fakes do not belong here. */
@NullMarked
package io.sealift.testing;

import org.jspecify.annotations.NullMarked;
