/**
 * Acts as one role with its settings: runs it in the foreground, or opens an agent's key ring for a
 * backup.
 */
@NullMarked
package io.sealift.app.run;

import org.jspecify.annotations.NullMarked;
