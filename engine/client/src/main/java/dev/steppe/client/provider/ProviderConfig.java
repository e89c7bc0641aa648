package dev.steppe.client.provider;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import java.nio.file.Path;

/** What an operator sets for a provider outside of the region, such as Consul. */
@Api
public interface ProviderConfig {
    /** Creates the provider, which does nothing before {@link Provider#start}. */
    @Internal
    Provider open(Context context);

    /** Fails if a file that it names is unusable. */
    @Internal
    default void checkFiles() throws OperatingFault {
        // It names none.
    }

    /**
     * What a provider knows of its client.
     *
     * @param directory the client's own
     * @param attributesChanged to be called, on any thread, when {@link Provider#attributes} has changed
     */
    @Internal
    record Context(
            Path directory,
            String region,
            String nodeId,
            Identities identities,
            Runnable attributesChanged,
            Events events) {}

    /** Adds to the events of tasks. Any thread. */
    @Internal
    interface Events {
        /** An event about an allocation as a whole goes to its first task. */
        void record(Workload about, String type, String message);
    }
}
