package dev.steppe.cluster;

import dev.steppe.client.link.ServerRequests;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import dev.steppe.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The nodes and the operator of a {@link Workload}, beside the only server of a region and without a link to it. A
 * refused request is an {@code IllegalStateException} of {@link #doWork}. Owned by one thread.
 */
public final class LocalFleet {
    /** That of the nodes of a load test. */
    private static final SimulatedFleet.Pace PACE = new SimulatedFleet.Pace(500, 5_000);

    private final List<Command> settings;
    private final Requests ofOperator;
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
    private final SimulatedFleet nodes;
    private long lastRequestId;
    private boolean isConfigured;

    /** Sends nothing yet. {@code world} must have the clock of the server. */
    public LocalFleet(RegionServer server, String region, Workload workload, int nodeCount, ServerWorld world) {
        settings = workload.settings(nodeCount);
        ofOperator = new Requests(server::ask);
        nodes = new SimulatedFleet(
                        new Requests(server::askAsClient),
                        region,
                        workload.nodes(nodeCount),
                        PACE,
                        world,
                        assignment -> SimulatedFleet.Behaviour.RUNS_UNCHECKED)
                .followingJobs(Workload::runMs);
    }

    /** Begins to write the settings of the workload. The region must be at the newest level. */
    public void configure() {
        configureFrom(0);
    }

    private void configureFrom(int position) {
        isConfigured = position == settings.size();
        if (!isConfigured) {
            send(id -> new GatewayMessage.Propose(id, settings.get(position)), () -> configureFrom(position + 1));
        }
    }

    public boolean isConfigured() {
        return isConfigured;
    }

    /** The nodes begin to register, and then run what is placed on them. To be called once. */
    public void join() {
        nodes.onStart();
    }

    /** Sends a request until it is accepted. */
    public void send(LongFunction<Ask> request) {
        send(request, () -> {});
    }

    private void send(LongFunction<Ask> request, Runnable onAccepted) {
        ofOperator.request(request, response -> {
            if (response instanceof GatewayMessage.Accepted) {
                onAccepted.run();
            } else if (response instanceof GatewayMessage.Refused refused) {
                throw new IllegalStateException("the server refuses the workload: " + refused.sentence());
            } else {
                send(request, onAccepted);
            }
        });
    }

    /** Handles the responses so far, and runs the nodes; returns the amount of work. */
    public int doWork() {
        // A response may cause the next at once, which must wait until the server has worked.
        List<Runnable> responses = new ArrayList<>();
        for (Runnable response = inbox.poll(); response != null; response = inbox.poll()) {
            responses.add(response);
        }
        responses.forEach(Runnable::run);
        return responses.size() + nodes.doWork();
    }

    private final class Requests implements ServerRequests {
        private final BiPredicate<Ask, Consumer<Answer>> server;

        Requests(BiPredicate<Ask, Consumer<Answer>> server) {
            this.server = server;
        }

        @Override
        public String roleName() {
            return "local";
        }

        @Override
        public boolean post(Runnable work) {
            return inbox.add(work);
        }

        @Override
        public void request(LongFunction<Ask> request, Consumer<Answer> onResponse) {
            long requestId = ++lastRequestId;
            Consumer<Answer> later = response -> inbox.add(() -> onResponse.accept(response));
            if (!server.test(request.apply(requestId), later)) {
                later.accept(new GatewayMessage.Busy(requestId));
            }
        }
    }
}
