package dev.steppe.jobspec;

import com.fasterxml.jackson.databind.ObjectMapper;

/** The mapper that clients, agents and commands share, so that Jackson's caches are filled once. */
public final class Jackson {
    /** Has the default settings and is never configured: for other settings, derive a reader or a writer. */
    public static final ObjectMapper MAPPER = new ObjectMapper();

    private Jackson() {}
}
