/** The cluster's certificate authority, and the directories with the certificates of its roles. */
@NullMarked
package io.sealift.security.authority;

import org.jspecify.annotations.NullMarked;
