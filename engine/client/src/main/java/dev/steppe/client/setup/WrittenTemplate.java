package dev.steppe.client.setup;

import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A template that was written. A client stores it as JSON; fields may be added.
 *
 * @param readHash of the values that it has read; empty if its file is not what {@code textHash} says
 * @param textHash of what it wrote
 * @param isWatching whether it is to be written again when variables of the servers change
 * @param readsProviders whether it is to be written again when data of providers change
 * @param variables that it has set; they may be secret, so only records of earlier releases have them
 * @param missing not null while its file is yet to be written, or is lost
 */
public record WrittenTemplate(
        String readHash,
        String textHash,
        boolean isWatching,
        boolean readsProviders,
        SortedMap<String, String> variables,
        @Nullable String missing) {
    /** A template that was never written. */
    static final WrittenTemplate NONE = new WrittenTemplate("", "", false, false, new TreeMap<>(), "its file");

    /** The same, whose file has to be written again. */
    public WrittenTemplate lost() {
        return new WrittenTemplate(readHash, textHash, isWatching, readsProviders, NONE.variables, NONE.missing);
    }

    /** The same, whose file has a newer text. It is written again, even if the data return to what they were. */
    public WrittenTemplate overwritten() {
        return new WrittenTemplate("", textHash, isWatching, readsProviders, variables, missing);
    }

    WrittenTemplate withVariables(SortedMap<String, String> newVariables) {
        return new WrittenTemplate(readHash, textHash, isWatching, readsProviders, newVariables, missing);
    }

    public WrittenTemplate withoutVariables() {
        return withVariables(NONE.variables);
    }

    /** The same after a rendering that has failed; its sources may still make the next one succeed. */
    WrittenTemplate alsoWatching(boolean ofServers, boolean ofProviders) {
        return new WrittenTemplate(
                readHash, textHash, isWatching || ofServers, readsProviders || ofProviders, variables, missing);
    }
}
