package io.sealift.system.log;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Allows the errors that a test class provokes. It applies to the whole class, because the tests of
 * a class often share roles, and a role may log an error after the test that caused it.
 */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface ExpectedErrors {
  /** An error is allowed if its line in the log contains one of these texts. */
  String[] value();
}
