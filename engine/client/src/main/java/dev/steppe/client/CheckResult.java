package dev.steppe.client;

import dev.steppe.base.Api;

/**
 * The latest answer of a check.
 *
 * @param service the service that the check belongs to
 * @param passes whether the check counts as passed
 * @param output what it answered, in a few words
 * @param timeMs wall clock; 0 = it has not run yet
 * @param isIgnored whether deployments go on regardless of it
 */
@Api
public record CheckResult(String service, String check, boolean passes, String output, long timeMs, boolean isIgnored) {
    /** Creates the result of a check that deployments wait for. */
    public CheckResult(String service, String check, boolean passes, String output, long timeMs) {
        this(service, check, passes, output, timeMs, false);
    }
}
