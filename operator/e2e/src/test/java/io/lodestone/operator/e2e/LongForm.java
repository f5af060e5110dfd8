package io.lodestone.operator.e2e;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Marks tests that run only with {@code -Dlodestone.operator.long=true}. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(named = LongForm.PROPERTY, matches = "true")
@interface LongForm {
  String PROPERTY = "lodestone.operator.long";
  boolean ENABLED = Boolean.getBoolean(PROPERTY);
}
