/**
 * Seals blocks into segment files, and describes these files by a manifest. The model is envelope
 * encryption, as in the AWS Encryption SDK: each snapshot has a data key, which is stored only in
 * wrapped form. HKDF (RFC 5869) derives one key per file from it, with a key commitment.
 * AES-256-GCM encrypts each block separately and binds it to its position, so blocks can be read in
 * any order.
 *
 * <p>Does not use files, sockets or the key service. Time, ids and salts are parameters.
 */
@NullMarked
package io.sealift.agent.envelope;

import org.jspecify.annotations.NullMarked;
