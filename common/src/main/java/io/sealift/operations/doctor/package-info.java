/**
 * The checks that both the doctor and an agent run, and the rule that keeps secrets out of their
 * reports. Nothing here changes the machine.
 */
@NullMarked
package io.sealift.operations.doctor;

import org.jspecify.annotations.NullMarked;
