package dev.steppe.client;

import dev.steppe.client.artifact.ArtifactFetcher;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.machine.ClientMachine;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.client.machine.Transfer;
import dev.steppe.client.network.AllocationNetworks;
import dev.steppe.client.provider.Identities;
import dev.steppe.client.provider.Providers;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What all allocations of a client share.
 *
 * @param nodes supplies the node as it is now
 * @param machine for threads, files, sockets and processes
 * @param checkers for health checks, which may block as well and must not wait for downloads
 * @param volumes that tasks may mount
 * @param networks of the allocations that have their own
 * @param servers answer questions about allocations
 * @param providers of services and template data
 * @param epochOffsetMs wall clock minus monotonic clock, when the client started
 */
record ClientParts(
        ClientConfig config,
        Supplier<Node> nodes,
        ClientMachine machine,
        Executor checkers,
        NodeVolumes volumes,
        AllocationNetworks networks,
        ArtifactFetcher artifacts,
        ClientListener servers,
        Providers providers,
        long epochOffsetMs) {
    /** This machine as a node, with the metadata that it has now. */
    Node node() {
        return providers.withFormerAttributes(nodes.get());
    }

    /** Where the node is reached, unless a port has an address of its own. */
    String nodeAddress() {
        return node().attributes().getOrDefault("unique.network.ip-address", "127.0.0.1");
    }

    /** The thread that owns the state. */
    EventLoop loop() {
        return machine.loop();
    }

    /** Signs workload identities. */
    Identities identities() {
        return servers.identities();
    }

    /** For what may block. */
    Executor workers() {
        return machine.workers();
    }

    /** Receives what a worker has done, on the client's thread. */
    interface Outcome<T> {
        /** Exactly one of them is null, unless the work has no result. */
        void accept(@Nullable T result, @Nullable Exception fault);
    }

    /** Lets a worker do something that may block. */
    <T> void offload(Callable<T> work, Outcome<T> then) {
        offload(workers(), work, then);
    }

    /** The same on other threads than the workers. */
    <T> void offload(Executor threads, Callable<T> work, Outcome<T> then) {
        threads.execute(() -> {
            try {
                T result = work.call();
                loop().execute(() -> then.accept(result, null));
            } catch (Exception e) { // Whatever goes wrong concerns one task, which reports it.
                loop().execute(() -> then.accept(null, e));
            } catch (Error e) { // Without an outcome, the task would wait for ever.
                loop().execute(() -> then.accept(null, new IllegalStateException(e.toString(), e)));
            }
        });
    }

    /** Lets a worker use the machine's files, sockets or programs; see {@link ClientMachine#onHost}. */
    <T> void offloadToHost(Callable<T> work, T simulated, Outcome<T> then) {
        offload(() -> machine.onHost(work::call, simulated), then);
    }

    /** The same for work that may take hours, and for which nothing else is to wait. */
    <T> Transfer transfer(Callable<T> work, T simulated, Outcome<T> then) {
        Transfer transfer = new Transfer();
        offload(machine.transfers(), () -> transfer.run(() -> machine.onHost(work::call, simulated)), then);
        return transfer;
    }

    /** The same for work without a result, which handles its own faults. */
    void offloadToHost(Runnable work) {
        workers()
                .execute(() -> machine.onHost(
                        () -> {
                            work.run();
                            return true;
                        },
                        false));
    }

    /**
     * For durations that a later client continues: the wall clock at the client's start, advanced by the monotonic
     * clock. Setting the machine's time does not move it.
     */
    long steadyMs() {
        return loop().nowMs() + epochOffsetMs;
    }

    /** Wall clock, for times that people read. */
    long epochMs() {
        return config.epochClock().time();
    }

    /** The id that users know. */
    String publicId(AllocationId id) {
        return new PublicIds(config.region()).text(id);
    }

    /** The driver that a job names. */
    TaskDriver driver(String name) throws DriverFault {
        TaskDriver driver = machine.drivers().get(name);
        if (driver == null) {
            throw DriverFault.lasting("this node has no driver \"" + name + "\"; it has "
                    + machine.drivers().keySet());
        }
        return driver;
    }
}
