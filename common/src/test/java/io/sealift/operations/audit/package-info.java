@NullMarked
package io.sealift.operations.audit;

import org.jspecify.annotations.NullMarked;
