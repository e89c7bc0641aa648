package dev.steppe.agent.object;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Fields that follow a record's components in JSON, and are the same in every response. Nomad always sends them and
 * typed clients require them, but Steppe has no such thing or does not store it; so nearly all of them are zeros.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ConstantFields {
    /** The fields of a JSON object with single quotes. */
    String value();
}
