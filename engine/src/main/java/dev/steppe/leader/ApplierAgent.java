package dev.steppe.leader;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.applier.ApplierOutput;
import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.PlanApplier;
import dev.steppe.base.Entropy;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.leader.ApplierMessage.PlanSubmitted;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.metrics.Stage;
import dev.steppe.model.node.NodeRow;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Takes the plans of all planners, commits many of them in one log entry, and responds after the commit. When it is at
 * its limit, plans wait in its queues; a full queue is back-pressure for its planner.
 */
final class ApplierAgent implements WakeableAgent {
    private static final int OPEN_MAX = 64;
    private static final int DRAIN_MAX = 256;

    /** Keeps the ids of a term's first four billion plans below 2^53, which every reader of JSON holds exactly. */
    private static final long SEQUENCE_BASE_MAX = 1L << 32;

    private final WakeupSignal signal = new WakeupSignal();
    private final Mailbox<ApplierMessage> inbox = new Mailbox<>(4_096, signal);
    /** A queue for each planner, so that no two planners write to the same queue. */
    private final List<Mailbox<PlanSubmitted>> planQueues = new ArrayList<>();

    private final Consumer<ApplierMessage> delivery = this::deliver;
    private final ArrayDeque<Undelivered> undelivered = new ArrayDeque<>();
    private final Long2ObjectHashMap<PlanSubmitted> open = new Long2ObjectHashMap<>();
    private final Published<StateView> published;
    private final Proposals proposals;
    private final PlanApplier applier;
    private final ServerWatch watch;
    private final ServerMeter meter;
    private final Entropy entropy;
    private int nextQueue;
    private long term;
    private long nextTicket = 1;

    /** A response that was not delivered yet, because the planner's mailbox was full. */
    private record Undelivered(PlanSubmitted submitted, PlanAnswer response) {}

    /**
     * An applier that leads in no term yet.
     *
     * @param environment its entropy chooses where the sequence numbers of each term begin. A region that is restored
     *     or begins anew repeats terms, and must not repeat the ids of allocations that clients may still run
     */
    ApplierAgent(
            RaftServer<CommandOutcome> raft,
            Published<StateView> published,
            ApplierConfig config,
            AgentWiring.Environment environment) {
        entropy = environment.entropy();
        watch = environment.watch();
        meter = environment.meter();
        this.published = published;
        this.proposals = new Proposals(raft, inbox, OPEN_MAX);
        this.applier = new PlanApplier(config, new Requests());
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return signal;
    }

    @Override
    public boolean isDormant() {
        return undelivered.isEmpty() && !proposals.isWaiting();
    }

    @Override
    public String roleName() {
        return "applier";
    }

    /** A queue for the plans of one more planner, which receives the responses. Call it before the agent runs. */
    Mailbox<PlanSubmitted> newPlanQueue() {
        Mailbox<PlanSubmitted> queue = new Mailbox<>(PlannerAgent.LEASES_MAX, signal);
        planQueues.add(queue);
        return queue;
    }

    /** The plans that wait in the queues of all planners. Any thread. */
    int waitingCount() {
        return planQueues.stream().mapToInt(Mailbox::waitingCount).sum();
    }

    /** Reports that this server leads or follows in {@code newTerm}. Any thread; false if the mailbox is full. */
    boolean changeTerm(long newTerm) {
        return inbox.offer(new ApplierMessage.TermChanged(newTerm));
    }

    void onTerm(long newTerm) {
        term = newTerm;
        applier.changeTerm(newTerm, entropy.nextBelow(SEQUENCE_BASE_MAX));
    }

    private void deliver(ApplierMessage message) {
        message.deliver(this);
    }

    @Override
    public int doWork() {
        proposals.useLevel(published.get().level());
        int workCount = inbox.drain(delivery, DRAIN_MAX) + takePlans();
        applier.flush();
        return workCount + proposals.doWork() + deliverResponses();
    }

    /** Takes a plan of each planner in turn, until none has one or the applier is at its limit. */
    private int takePlans() {
        int takenCount = 0;
        for (int emptyCount = 0; emptyCount < planQueues.size() && applier.hasCapacity(); ) {
            int count = planQueues.get(nextQueue).drain(delivery, 1);
            nextQueue = (nextQueue + 1) % planQueues.size();
            emptyCount = count == 0 ? emptyCount + 1 : 0;
            takenCount += count;
        }
        return takenCount;
    }

    void onPlan(PlanSubmitted submitted) {
        if (submitted.term() != term) {
            undelivered.add(new Undelivered(submitted, new PlanAnswer.Unknown()));
            return;
        }
        long ticket = nextTicket++;
        open.put(ticket, submitted);
        submitted.timer().end(Stage.PLAN_QUEUE);
        watch.reached(ServerWatch.Station.TAKEN, submitted.plan().job());
        applier.offer(ticket, submitted.plan());
        submitted.timer().end(Stage.VERIFY);
        watch.reached(ServerWatch.Station.VERIFIED, submitted.plan().job());
    }

    private int deliverResponses() {
        int deliveredCount = 0;
        while (!undelivered.isEmpty()) {
            Undelivered first = undelivered.getFirst();
            PlanSubmitted submitted = first.submitted();
            PlannerMessage response =
                    new PlannerMessage.PlanResponse(submitted.plan(), submitted.term(), first.response());
            if (!submitted.planner().post(response)) {
                break;
            }
            undelivered.removeFirst();
            deliveredCount++;
        }
        return deliveredCount;
    }

    /** Carries out the output of the plan applier. */
    private final class Requests implements ApplierOutput {
        @Override
        public void propose(Command.CommitPlans entry) {
            proposals.propose(entry, new Proposals.OutcomeHandler() {
                @Override
                public void applied(CommandOutcome outcome) {
                    applier.judged(entry, outcome, published.get());
                }

                @Override
                public void lost(Proposals.Loss loss, String reason) {
                    applier.dropped(entry);
                }
            });
        }

        @Override
        public void close(String nodeId, int refusalCount) {
            NodeClosed.emit(nodeId, refusalCount);
            proposals.propose(
                    new Command.SetEligibility(List.of(nodeId), NodeRow.Eligibility.INELIGIBLE), Proposals.UNANSWERED);
        }

        @Override
        public void answer(long ticket, PlanAnswer response) {
            PlanSubmitted submitted = open.remove(ticket);
            if (submitted != null) {
                meter.onAnswered(
                        submitted.timer(), response, published.get().shift().index());
                watch.answered(submitted.plan().job(), response, submitted.timer());
                undelivered.add(new Undelivered(submitted, response));
            }
        }
    }
}
