package dev.steppe.agent.health;

import java.util.Locale;

/**
 * Something that an operator must mend.
 *
 * @param message what is wrong, where, and what to do. Callers without a token read it. It stays the same while the
 *     problem lasts, as each new message is logged: it names a point in time, not an age.
 */
public record Problem(Severity severity, String message) {
    /** What a problem does to the status of the health route, which load balancers obey. */
    public enum Severity {
        /** The status stays 200: the agent works for now, or the fault is elsewhere. */
        WARNING,
        /** The status is 500: this agent cannot do its job. No step of an orderly procedure causes a failure. */
        FAILURE;

        /** The name in responses and metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static Problem warning(String message) {
        return new Problem(Severity.WARNING, message);
    }

    public static Problem failure(String message) {
        return new Problem(Severity.FAILURE, message);
    }

    public boolean isFailure() {
        return severity == Severity.FAILURE;
    }
}
