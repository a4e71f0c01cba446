/**
 * The parts of auditing, backup and diagnosis that several roles share.
 *
 * <ul>
 *   <li>{@code audit}: the audit log
 *   <li>{@code backup}: encrypted backups and the recovery key
 *   <li>{@code doctor}: checks of a machine and its network
 * </ul>
 */
@NullMarked
package io.sealift.operations;

import org.jspecify.annotations.NullMarked;
