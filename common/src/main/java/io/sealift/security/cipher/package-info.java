/**
 * Authenticated encryption (AEAD) with AES-256-GCM: under a raw key, under a password (PBKDF2, RFC
 * 8018), or to a public key (HPKE, RFC 9180). To <em>seal</em> is to encrypt and authenticate, and
 * to <em>open</em> is to verify and decrypt.
 */
@NullMarked
package io.sealift.security.cipher;

import org.jspecify.annotations.NullMarked;
