package dev.steppe.hcl;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;

/**
 * Why a file was rejected.
 *
 * @param file as the user named it
 * @param message what is wrong and what to do, without file and position
 */
@Api
public record HclProblem(String file, Place place, String message) {
    /** The problem that {@code fault} names in {@code file}. */
    @Internal
    public static HclProblem of(String file, HclFault fault) {
        return new HclProblem(file, fault.place(), fault.message());
    }

    /** The message with file, line and column. */
    public String text() {
        return file + ": " + message + " (line " + place.line() + ", column " + place.column() + ")";
    }

    /**
     * The former name of {@link #message}.
     *
     * @deprecated use {@link #message}
     */
    @Deprecated
    public String sentence() {
        return message;
    }
}
