/** Vault's transit engine as an outer key. Does not know key rings or data keys. */
@NullMarked
package io.sealift.agent.kms.vault;

import org.jspecify.annotations.NullMarked;
