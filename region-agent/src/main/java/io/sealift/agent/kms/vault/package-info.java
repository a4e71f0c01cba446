/**
 * A client for Vault's transit engine, which holds a region's external master key. Does not know
 * key rings or data keys.
 */
@NullMarked
package io.sealift.agent.kms.vault;

import org.jspecify.annotations.NullMarked;
