/**
 * The self-signed TLS certificates with which agents authenticate each other on the control port.
 * Peers pin them by SHA-256. They are never written to disk.
 */
@NullMarked
package io.sealift.agent.certificate;

import org.jspecify.annotations.NullMarked;
