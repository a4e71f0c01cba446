/**
 * Fails a system test if a role logs an error that the test does not expect. Roles retry most work,
 * so a defect often shows only in the log. Tests of the log's format do not belong here.
 */
@NullMarked
package io.sealift.system.log;

import org.jspecify.annotations.NullMarked;
