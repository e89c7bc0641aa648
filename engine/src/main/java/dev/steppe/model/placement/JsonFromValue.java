package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonCreator;
import dev.steppe.base.Internal;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks the method that makes an object from its whole JSON value. Stands for an annotation with a value, of which
 * javac warns every embedder who lacks Jackson.
 */
@Internal
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
public @interface JsonFromValue {}
