package dev.steppe.agent.state;

import dev.steppe.agent.api.NodeWriter;
import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.ClientRuntime;
import dev.steppe.model.placement.AllocationId;
import org.jspecify.annotations.Nullable;

/** The client of a node, for requests that only the machine itself can answer. Any thread. */
public interface NodeClient {
    /** The attribute of a node that names where its client has this API, {@code HOST:PORT}. */
    String ADDRESS_ATTRIBUTE = NodeWriter.ADDRESS_ATTRIBUTE;

    /** Runs the tasks. */
    ClientRuntime runtime();

    /** What the client last said about an allocation; null if it does not know it. */
    @Nullable
    AllocationUpdate latest(AllocationId id);
}
