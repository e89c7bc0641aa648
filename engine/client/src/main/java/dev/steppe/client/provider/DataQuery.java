package dev.steppe.client.provider;

import java.util.List;

/**
 * A call of a template function that a provider answers.
 *
 * @param function such as {@code service} or {@code secret}
 */
public record DataQuery(String function, List<String> arguments) {
    /** Copies the arguments. */
    public DataQuery {
        arguments = List.copyOf(arguments);
    }
}
