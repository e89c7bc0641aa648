package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.steppe.base.Internal;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Leaves a field out of JSON if it is null, 0 or false. It replaces a Jackson annotation with a value, about which
 * javac would warn every embedder who lacks Jackson.
 */
@Internal
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public @interface JsonUnlessDefault {}
