package io.lodestone.cli.recover;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the modes of {@code recover} that accept an option, or all options of a mixin. Without it,
 * every mode but {@link RecoverMode#STATEFUL_SET} does.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
@interface UsedBy {
  RecoverMode[] value();
}
