/**
 * The validation rules for images, copies, snapshots, keys, tags, accounts and stacks. All APIs
 * share them.
 *
 * <p>The rules are pure functions of the cluster state and a request, like the validation in
 * Kubernetes' admission control. A rule returns a plan or the changed records, or throws {@code
 * RefusedException} with a {@code Reason}, which each API translates into its error code. Rules do
 * no I/O and change nothing, so the engine and dry runs share them. The package {@code decision}
 * carries out the accepted plans.
 */
@NullMarked
package io.sealift.coordinator.rules;

import org.jspecify.annotations.NullMarked;
