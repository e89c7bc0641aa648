package dev.steppe.runtime;

import dev.steppe.base.Api;

/**
 * How agents are distributed over threads; configuration, as in Aeron. The agents are the same objects in every layout.
 */
@Api
public enum ThreadLayout {
    /** One thread for each agent: large servers. */
    DEDICATED,
    /**
     * One thread for all non-blocking agents of a host, which run in order, except for agents on a {@link Carrier}:
     * demos, tests, small machines.
     */
    SHARED,
    /** No thread: the caller drives {@link AgentHost#doWork()}. For embedders and the simulator. */
    INVOKED;

    private static final int SHARED_PROCESSORS_MAX = 4;

    /** The layout for one server with that many processors: on few, thread switches cost more than threads gain. */
    public static ThreadLayout forProcessors(int processorCount) {
        return processorCount <= SHARED_PROCESSORS_MAX ? SHARED : DEDICATED;
    }
}
