/**
 * Encrypted, signed backups, their recovery key, and their retention.
 *
 * <p>As with age or OpenPGP, a backup is encrypted to a public key, so the machines can write
 * backups but cannot read them. Only the administrator has the private recovery key. The machine
 * that makes a backup signs it with Ed25519. A <em>holder</em>, which stores another machine's
 * backups, can therefore verify them without a secret. Sites pin the public key, and accept a new
 * one only if its predecessor has signed it.
 *
 * <p>The roles decide what a backup contains, and when it is made. {@code docs/dev/formats.md}
 * defines the files.
 */
@NullMarked
package io.sealift.operations.backup;

import org.jspecify.annotations.NullMarked;
