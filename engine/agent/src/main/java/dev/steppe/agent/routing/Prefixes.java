package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import dev.steppe.agent.api.IdPrefix;
import dev.steppe.agent.http.RequestRefused;

/** Reads the parameter {@code prefix} of lists whose rows have identifiers in the form of a UUID. */
public final class Prefixes {
    private Prefixes() {}

    public static IdPrefix of(Call call) {
        return of(call.query().text("prefix"), call);
    }

    public static IdPrefix of(String text, Call call) {
        try {
            return IdPrefix.of(text, call.region().ids());
        } catch (IllegalArgumentException refusal) {
            throw new RequestRefused(ERROR, "index error: " + refusal.getMessage());
        }
    }
}
