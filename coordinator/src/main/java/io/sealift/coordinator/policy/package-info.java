/**
 * The checks and lookups that all kinds of request share; the subpackages have those of each
 * subject.
 *
 * <p>A policy is a pure function of the cluster state and a request, like the validation in
 * Kubernetes' admission control. It returns a plan or the changed records, or throws {@code
 * RefusedException} with a reason, which each API translates into its error code. Policies do no
 * I/O and change nothing, so the engine and dry runs share them. The package {@code decision}
 * carries out the accepted plans.
 */
@NullMarked
package io.sealift.coordinator.policy;

import org.jspecify.annotations.NullMarked;
