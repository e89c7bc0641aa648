package dev.steppe.console;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The numbers that an option accepts. {@link OptionValues} documents the range and rejects all others. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Range {
    double from() default 1;

    /** By default there is no upper bound. */
    double to() default Double.POSITIVE_INFINITY;

    /** Whether {@link #from} itself is rejected. */
    boolean isAbove() default false;
}
