package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fsm.JobReferences;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.rebalance.MoveRequests;
import dev.steppe.sim.Fault;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What operators, nodes and tasks do in this world, besides the {@link Command}s that an operator proposes as they are.
 * An action names its subject, and does nothing if that is gone.
 */
sealed interface Action {
    void applyTo(EngineRun run);

    /** Submits a job, or its next version. */
    record Submit(Job job) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.jobs().submit(job);
        }

        @Override
        public String toString() {
            return "submits " + job.key().id() + " "
                    + job.groups().stream().map(TaskGroup::count).toList();
        }
    }

    /** Promotes the active deployment of a job. */
    record Promote(JobKey job) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.jobs().steer(job, id -> new Command.PromoteDeployment(id, List.of()));
        }
    }

    /** Pauses or resumes the active deployment of a job. */
    record PauseRollout(JobKey job, boolean isPaused) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.jobs().steer(job, id -> new Command.PauseDeployment(id, isPaused));
        }
    }

    /** Holds a job, and releases it later. */
    record Hold(JobKey job, long durationMs) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.world().propose(new Command.HoldJob(job, true));
            run.world().after(durationMs, () -> run.jobs().propose(new Command.HoldJob(job, false)));
        }
    }

    /**
     * The tasks of a live allocation fail.
     *
     * @param twin which of the allocations with this name, counted from 0
     */
    record Crash(JobKey job, String group, int ordinal, int twin) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            List<Allocation> twins = run.jobs().liveIn(new Allocation.Slot(job, group, ordinal));
            if (twin >= 0 && twin < twins.size()) {
                Allocation victim = twins.get(twin);
                run.fleet().client(victim.nodeId()).crash(victim.id());
            }
        }
    }

    /** For a while, a running allocation with this name has a failing check, or awaits the restart of a task. */
    record Falter(JobKey job, String group, int ordinal, long durationMs) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            for (Allocation row : run.jobs().liveIn(new Allocation.Slot(job, group, ordinal))) {
                run.fleet().client(row.nodeId()).falter(row.id(), durationMs);
            }
        }
    }

    /** Collects the garbage. */
    record Collect() implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.world().request(GatewayMessage.Collect::new, response -> {});
        }
    }

    /** Gives the servers a budget of this share of the state's present size. It is lifted when the faults end. */
    record LimitState(int percent) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.world().limitState(run.world().view().sizeBytes() * percent / 100);
        }
    }

    /** Plans and queues moves that even out a measure; empty = the default measure. */
    record Even(String measure, boolean allowsOutages) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.jobs().rebalance(measure.isEmpty() ? RebalanceGoal.even() : RebalanceGoal.even(measure), allowsOutages);
        }
    }

    /** Plans and queues moves that empty nodes. */
    record Compact(boolean allowsOutages) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.jobs().rebalance(RebalanceGoal.compact(), allowsOutages);
        }
    }

    /** Plans and queues moves of allocations that violate their constraints. */
    record Repair(boolean allowsOutages) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.jobs().rebalance(RebalanceGoal.repair(), allowsOutages);
        }
    }

    /** Plans and queues moves that make room for a job. */
    record MakeRoom(JobKey job, boolean allowsOutages) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            JobVersion stored = run.world().view().job(job);
            if (stored != null && JobReferences.check(run.world().view(), stored.spec()) == null) {
                run.jobs().rebalance(RebalanceGoal.roomFor(stored.spec()), allowsOutages);
            }
        }
    }

    /** Queues moves that no search has planned; {@code roomFor} gets the room that they free. */
    record Queue(
            List<Move> moves,
            boolean allowsOutages,
            @Nullable JobKey roomFor) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.jobs().queue(moves, allowsOutages, roomFor);
        }
    }

    /** Moves one allocation at once, as an embedder may; an empty target = the best other node. */
    record Force(Move move) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.jobs().force(move);
        }
    }

    /** For a while, no allocation that is assigned to the node works. */
    record Break(String node, SimClient.Defect defect, long durationMs) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.fleet().clients(List.of(node)).forEach(client -> client.breakFor(durationMs, defect));
        }
    }

    /** Gives up the moves that wait. */
    record CancelMoves() implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.world().propose(MoveRequests.cancel(run.world().view()));
        }
    }

    /** Starts the client of a new node. */
    record Join(Node node) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            if (run.fleet().clients(List.of(node.id())).isEmpty()) {
                run.fleet().add(node);
            }
        }

        @Override
        public String toString() {
            return node.id() + " joins";
        }
    }

    /**
     * Nodes lose all requests and responses.
     *
     * @param durationMs 0 = for ever
     * @param isDeclaredDown whether an operator sets their status at once
     */
    record Silence(List<String> nodes, long durationMs, boolean losesTasks, boolean isDeclaredDown) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            List<SimClient> clients = run.fleet().clients(nodes);
            clients.forEach(client -> client.fallSilent(durationMs == 0 ? SimClient.FOR_EVER : durationMs, losesTasks));
            if (isDeclaredDown && !clients.isEmpty()) {
                run.world().leadership().declaredDown(SimFleet.ids(clients));
                run.world().propose(new Command.SetNodeStatus(SimFleet.ids(clients), NodeStatus.DOWN));
            }
        }
    }

    /** Drains nodes. */
    record Drain(List<String> nodes, DrainSpec spec) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.fleet().proposeFor(nodes, ids -> new Command.DrainNodes(ids, spec));
        }
    }

    /** Makes nodes ineligible; {@code durationMs} 0 = until they are opened. */
    record Close(List<String> nodes, long durationMs) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.fleet().proposeFor(nodes, ids -> new Command.SetEligibility(ids, NodeRow.Eligibility.INELIGIBLE));
            if (durationMs > 0) {
                run.world().after(durationMs, () -> run.execute(new Open(nodes)));
            }
        }
    }

    /** Makes nodes eligible. */
    record Open(List<String> nodes) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.fleet().proposeFor(nodes, ids -> new Command.SetEligibility(ids, NodeRow.Eligibility.ELIGIBLE));
        }
    }

    /** Nodes register in another rack. */
    record MoveToRack(List<String> nodes, String rack) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.fleet().clients(nodes).forEach(client -> client.moveTo(rack));
        }
    }

    /** A node registers with another named amount. */
    record Offer(String node, String name, long amount) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.fleet().clients(List.of(node)).forEach(client -> client.offer(name, amount));
        }
    }

    /** The probes of a node find only a share of its size for a while. An operator may confirm the loss halfway. */
    record Misjudge(String node, int permille, long durationMs, boolean isConfirmed) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.fleet().clients(List.of(node)).forEach(client -> client.misjudge(permille, durationMs, isConfirmed));
        }
    }

    /** A planner hangs for longer than a lease. The member is numbered as in a {@link Fault}. */
    record HangPlanner(int member) implements Action {
        @Override
        public void applyTo(EngineRun run) {
            run.world().faults().hangPlanner(member);
        }
    }
}
