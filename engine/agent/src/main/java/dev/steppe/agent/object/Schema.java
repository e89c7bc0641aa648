package dev.steppe.agent.object;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * The name of a record's schema in the OpenAPI document; the schema of a record without a name is written in place. On
 * a component that holds JSON trees, it names the part of the job specification that describes them.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface Schema {
    String value();
}
