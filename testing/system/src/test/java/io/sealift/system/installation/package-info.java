/** Tests of the archives that users install. {@code mvn -Pdist} builds them before these tests. */
@NullMarked
package io.sealift.system.installation;

import org.jspecify.annotations.NullMarked;
