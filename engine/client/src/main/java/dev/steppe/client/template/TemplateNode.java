package dev.steppe.client.template;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A part of a template. */
sealed interface TemplateNode {
    /** What stands outside of actions. */
    record Text(String text) implements TemplateNode {}

    /** Writes a value, unless it is given to a variable. */
    record Output(Pipeline pipeline) implements TemplateNode {}

    /** {@code if} and {@code with}; the latter changes the dot. */
    record Choice(Pipeline condition, boolean isWith, List<TemplateNode> then, List<TemplateNode> otherwise)
            implements TemplateNode {}

    /** {@code range}. */
    record Loop(Pipeline elements, List<TemplateNode> body, List<TemplateNode> whenEmpty) implements TemplateNode {}

    /** {@code template}: writes the definition {@code name}, with {@code dot} as its dot. */
    record Inclusion(String name, Expression dot) implements TemplateNode {}

    /** {@code break} or {@code continue}. */
    record Jump(boolean isBreak) implements TemplateNode {}

    /**
     * A value, with the variables that receive it.
     *
     * @param names with their dollar signs; none if the value is written
     * @param isDeclared whether the variables begin here
     */
    record Pipeline(List<String> names, boolean isDeclared, Expression value) {}

    /** A part of a pipeline. */
    sealed interface Expression {
        /** A literal. */
        record Constant(@Nullable Object value) implements Expression {}

        /** The dot. */
        record Dot() implements Expression {}

        /** A variable with its dollar sign; a single one stands for the first dot. */
        record Variable(String name) implements Expression {}

        /**
         * A field of a map or record.
         *
         * @param isChained whether it follows another field directly, as {@code b} in {@code .a.b} but not
         *     {@code (.a).b}
         */
        record Member(Expression of, String name, boolean isChained) implements Expression {}

        /** A function with its arguments; the result of an earlier step of the pipeline is the last one. */
        record Call(String function, List<Expression> arguments) implements Expression {}
    }
}
