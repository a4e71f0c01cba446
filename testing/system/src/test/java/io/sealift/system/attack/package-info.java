/**
 * Attacks on a running cluster, over every interface that it has. Each attack must fail. The
 * package holds no test of what users may do, except as a control of an attack.
 */
@NullMarked
package io.sealift.system.attack;

import org.jspecify.annotations.NullMarked;
