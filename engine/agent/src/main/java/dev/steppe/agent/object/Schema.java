package dev.steppe.agent.object;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** What the OpenAPI schema of a record or a component has beyond its Java type. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Schema {
    /**
     * The name of a record's schema; the schema of a record without a name is written in place. On a component that
     * holds JSON trees, the part of the job specification that describes them.
     */
    String value() default "";

    /** On a component that holds JSON trees or objects of several types: the record that describes them. */
    Class<? extends Record> shape() default Record.class;

    /** Keywords that are added or replaced, as the fields of a JSON object with single quotes. */
    String keywords() default "";
}
