/**
 * Encryption, signatures and certificates.
 *
 * <ul>
 *   <li>{@code authority}: the cluster's certificate authority, join tokens and logins
 *   <li>{@code cipher}: AES-GCM, HPKE, and encryption under a password
 *   <li>{@code publisher}: SSH signatures of images
 *   <li>{@code signature}: request signatures and tokens of access keys
 *   <li>{@code ticket}: short-lived permissions for requests to agents
 *   <li>{@code tls}: certificate files and trust stores
 * </ul>
 */
@NullMarked
package io.sealift.security;

import org.jspecify.annotations.NullMarked;
