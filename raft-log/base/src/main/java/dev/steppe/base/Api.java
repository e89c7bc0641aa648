package dev.steppe.base;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the public types of a package, or a single type with its nested types, as API: later releases keep them
 * compatible, except for the parts marked {@link Internal}. Every other public type is public only because another
 * package of Steppe uses it. See {@code engine/docs/embed/api.md}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PACKAGE, ElementType.TYPE})
public @interface Api {}
