/** Certificates in files, and the rules by which clients trust the certificate of a server. */
@NullMarked
package io.sealift.security.tls;

import org.jspecify.annotations.NullMarked;
