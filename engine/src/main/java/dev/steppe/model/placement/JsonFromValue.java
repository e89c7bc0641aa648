package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonCreator;
import dev.steppe.base.Internal;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks the method that makes an object from its whole JSON value. It replaces a Jackson annotation with a value, about
 * which javac would warn every embedder who lacks Jackson.
 */
@Internal
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
public @interface JsonFromValue {}
