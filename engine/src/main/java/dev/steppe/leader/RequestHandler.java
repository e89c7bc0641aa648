package dev.steppe.leader;

import dev.steppe.access.Authorizer;
import dev.steppe.access.Principal;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.Heir;
import dev.steppe.command.Submission;
import dev.steppe.fsm.CommandRules;
import dev.steppe.fsm.Level3EvictionGuard;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.leader.node.Assignments;
import dev.steppe.leader.node.ClonedNodes;
import dev.steppe.leader.node.EphemeralDisks;
import dev.steppe.leader.node.PendingRegistrations;
import dev.steppe.leader.retention.Growth;
import dev.steppe.leader.retention.GrowthTable;
import dev.steppe.leader.retention.JobGrowth;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.FederationState;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests of clients and embedders: turns them into commands, or answers them from the newest view. Owned
 * by the leader agent; only called while this server leads.
 */
final class RequestHandler {
    /**
     * A job's copy for a region may be this many times as large as the job, since it also holds what restores the
     * submission.
     */
    private static final int STAGED_JOB_COPIES = 3;
    /** The room in an entry for the fields of a command besides its job and source. */
    private static final int ENTRY_SPARE_BYTES = 1_024;

    private final String region;
    private final Proposals proposals;
    private final FederationTasks federation;
    private final LeaderTasks tasks;
    private final RequestValidator validator;
    private final PendingRegistrations pendingRegistrations;
    private final ReportQueue reports;
    private final TaskStateQueue taskStates;
    private final SubmissionQueue submissions;
    private final Authorizer authorizer = new Authorizer();
    private final EpochClock wallClock;
    private final ProposedNodes proposedNodes = new ProposedNodes();
    /** By node, the calls of its worker whose entries have no outcome yet. Look-up only. */
    private final Map<String, Integer> openCallCounts = new HashMap<>();

    /** Handles the requests of {@code region}; the same agent owns every argument but the pending registrations. */
    RequestHandler(
            String region,
            RequestValidator rules,
            Proposals proposals,
            FederationTasks federation,
            LeaderTasks leaderTasks,
            PendingRegistrations pendingRegistrations,
            EpochClock wallClock) {
        this.wallClock = wallClock;
        this.region = region;
        this.validator = rules;
        this.proposals = proposals;
        this.federation = federation;
        this.tasks = leaderTasks;
        this.pendingRegistrations = pendingRegistrations;
        submissions = new SubmissionQueue(proposals, rules.maxEntryBytes() / 2);
        reports = new ReportQueue(proposals, leaderTasks, rules.maxEntryBytes() / 2);
        taskStates = new TaskStateQueue(proposals::propose, rules.maxEntryBytes() / 2);
    }

    RequestValidator validator() {
        return validator;
    }

    /**
     * Handles a request; its {@code onResponse} is called once, on the owner.
     *
     * @param level at which a command that is proposed now will be applied
     */
    void handle(LeaderMessage.Request request, StateView view, int level) {
        Ask message = request.message();
        validator.useLevel(level);
        Consumer<Answer> onResponse = request.onResponse();
        if (message instanceof GatewayMessage.Beat beat) {
            tasks.onHeartbeats(beat.nodeIds());
            onResponse.accept(heartbeatResponse(beat, view));
        } else if (message instanceof GatewayMessage.Renew renew) {
            onResponse.accept(new GatewayMessage.Renewed(
                    renew.requestId(), tasks.onRenewal(renew.nodeIds()), unregistered(renew.nodeIds(), view)));
        } else if (message instanceof GatewayMessage.Sync sync) {
            onResponse.accept(Assignments.of(sync.requestId(), sync.nodeIds(), view));
        } else if (message instanceof GatewayMessage.ReadAllocationStates read) {
            onResponse.accept(Assignments.states(read, view));
        } else if (message instanceof GatewayMessage.ReadShutdown read) {
            onResponse.accept(Assignments.shutdown(read, view));
        } else if (message instanceof GatewayMessage.ReadPredecessors read) {
            onResponse.accept(EphemeralDisks.predecessors(read, view));
        } else if (message instanceof GatewayMessage.ReadDisks read) {
            onResponse.accept(EphemeralDisks.disks(read, view, tasks.forcedCollectionIndex()));
        } else if (message instanceof GatewayMessage.ReadSpec read) {
            onResponse.accept(Assignments.spec(read, view));
        } else if (proposals.isFull() || reports.isFull() || taskStates.isFull()) {
            onResponse.accept(new Busy(message.requestId()));
        } else if (message instanceof GatewayMessage.Federated federated) {
            handle(federated, "", view, level, onResponse);
        } else if (message instanceof GatewayMessage.WithToken withToken) {
            handle(withToken, view, level, onResponse);
        } else if (message instanceof GatewayMessage.Steer steer) {
            steer(steer, view, onResponse);
        } else if (message instanceof GatewayMessage.Propose propose) {
            propose(propose, request.principal(), view, level, onResponse);
        }
    }

    /** The token is checked before anything else, so that no message leaves for a request that it does not allow. */
    private void handle(GatewayMessage.WithToken request, StateView view, int level, Consumer<Answer> onResponse) {
        Rights rights = request.tokenHash().isEmpty()
                ? AclTables.anonymousRights(view)
                : AclTables.rightsOfHash(view, request.tokenHash()).at(wallClock.time());
        Refusal refusal = authorizer.authorize(Principal.token(rights), request.request(), view);
        if (refusal != null) {
            onResponse.accept(new Refused(request.requestId(), refusal));
        } else {
            handle(request.request(), TokenRules.isGlobal(rights) ? request.tokenHash() : "", view, level, onResponse);
        }
    }

    /**
     * Handles a submission, a command to a rollout, or a stop in all regions.
     *
     * @param tokenHash the hash of the sender's global token, which other regions receive; empty if there is none
     */
    private void handle(
            GatewayMessage.Federated request,
            String tokenHash,
            StateView view,
            int level,
            Consumer<Answer> onResponse) {
        if (request instanceof GatewayMessage.Submit submit && submit.job().multiregion() == null) {
            submit(submit, view, level, onResponse);
        } else if (request instanceof GatewayMessage.Submit submit) {
            var rollout = new GatewayMessage.SubmitRollout(
                    submit.requestId(),
                    submit.job(),
                    Collections.emptySortedMap(),
                    false,
                    submit.submitTimeMs(),
                    submit.source());
            rollOut(rollout, RolloutOptions.NONE, tokenHash, view, onResponse);
        } else if (request instanceof GatewayMessage.SubmitRollout submit) {
            rollOut(submit, RolloutOptions.NONE, tokenHash, view, onResponse);
        } else if (request instanceof GatewayMessage.SubmitRolloutWith submit) {
            rollOut(submit.submission(), submit.options(), tokenHash, view, onResponse);
        } else if (request instanceof GatewayMessage.CommandRollout command) {
            federation.command(command, tokenHash, onResponse);
        } else if (request instanceof GatewayMessage.StopEverywhere stop) {
            stopEverywhere(stop, tokenHash, view, onResponse);
        }
    }

    private void stopEverywhere(
            GatewayMessage.StopEverywhere request, String tokenHash, StateView view, Consumer<Answer> onResponse) {
        Command.DeregisterJob stop = request.stop();
        Refusal refusal = view.follows(ApplyRule.STOPS_GLOBALLY)
                ? validator.refusal(stop, view, pendingRegistrations)
                : Refusal.of(RefusalCode.LEVEL_TOO_LOW, "record a stop for other regions");
        if (refusal != null) {
            onResponse.accept(new Refused(request.requestId(), refusal));
            return;
        }
        propose(
                request.requestId(),
                federation.globalStop(request, tokenHash, view),
                Responses.after(() -> federation.onStopRecorded(stop.job()), onResponse));
    }

    /** Proposes the jobs and the reports of clients that came since the last call; returns their number. */
    int doWork(StateView view, int level) {
        return submissions.doWork() + taskStates.doWork() + reports.doWork(view, level);
    }

    /** Proposes only the waiting jobs; returns their number. */
    int proposeJobs() {
        return submissions.doWork();
    }

    /** The requests with reports or task states that {@link #doWork} has yet to propose. */
    int waitingReportCount() {
        return taskStates.waitingCount() + reports.waitingCount();
    }

    /** Accepts the request once all commands that were proposed before it are applied. */
    void awaitEarlierCommands(long requestId, Consumer<Answer> onResponse) {
        if (proposals.isFull()) {
            onResponse.accept(new Busy(requestId));
        } else {
            propose(requestId, new Command.CreateEvaluations(List.of()), onResponse);
        }
    }

    /** Deletes evaluations; {@code term} is that of this leader, and {@code views} gives the newest view. */
    void delete(
            GatewayMessage.DeleteEvaluations delete,
            long term,
            Supplier<StateView> views,
            Consumer<Answer> onResponse) {
        StateView view = views.get();
        Refusal refusal = EvaluationDeletion.refusal(delete.evaluations(), view);
        if (refusal != null) {
            onResponse.accept(new Refused(delete.requestId(), refusal));
            return;
        }
        Command cancellation = EvaluationDeletion.cancellation(delete.evaluations(), term, view);
        if (cancellation == null) {
            propose(delete.requestId(), EvaluationDeletion.removal(delete.evaluations(), view), onResponse);
            return;
        }
        // Whoever follows evaluations must see that they have ended, in a view before the one without them.
        propose(delete.requestId(), cancellation, response -> {
            if (response instanceof Accepted) {
                propose(delete.requestId(), EvaluationDeletion.removal(delete.evaluations(), views.get()), onResponse);
            } else {
                onResponse.accept(response);
            }
        });
    }

    private Answer heartbeatResponse(GatewayMessage.Beat beat, StateView view) {
        if (tasks.isLosingAny(beat.nodeIds())) {
            return new Busy(beat.requestId()); // No view shows the loss yet, so the sender would believe in its lease.
        }
        List<String> unregistered = unregistered(beat.nodeIds(), view);
        return unregistered.isEmpty()
                ? new Accepted(beat.requestId(), 0, -1)
                : new Refused(beat.requestId(), CommandRules.notRegistered(unregistered));
    }

    private List<String> unregistered(List<String> nodeIds, StateView view) {
        List<String> unregistered = new ArrayList<>();
        for (String nodeId : nodeIds) {
            if (!isKnown(nodeId, view)) {
                unregistered.add(nodeId);
            }
        }
        return unregistered;
    }

    private void submit(GatewayMessage.Submit submit, StateView view, int level, Consumer<Answer> onResponse) {
        Submission item = new Submission(submit.job(), submit.checkIndex(), submit.submitTimeMs());
        Command command = new Command.Submit(item);
        Refusal refusal = validator.refusal(submit, command, view, pendingRegistrations);
        refusal = refusal == null ? CommandRules.levelOf(command, view, level) : refusal;
        if (refusal == null && submit.job().isGang()) {
            refusal = LargeGangs.refusal(command, view, validator.maxEntryBytes());
        }
        if (refusal != null) {
            onResponse.accept(new Refused(submit.requestId(), refusal));
            return;
        }
        Growth growth = JobGrowth.of(submit.job(), submit.source(), view);
        Consumer<Answer> admitted = tasks.admission().admit(growth, view, submit.requestId(), onResponse);
        if (admitted == null) {
            return;
        }
        validator.keepBytes(submit.job());
        if (ApplyRule.SUBMISSIONS_SHARE_ENTRIES.holdsAt(level)) {
            boolean isCarried = ApplyRule.COMMANDS_COMMIT_TOGETHER.holdsAt(level) && fits(submit.source(), 1);
            Opaque source = isCarried ? submit.source() : Opaque.NONE;
            submissions.submit(
                    submit.requestId(), item.with(Submission.SOURCE, source), validator.checkedBytes(), admitted);
        } else {
            propose(submit.requestId(), command, admitted);
        }
    }

    private void rollOut(
            GatewayMessage.SubmitRollout submit,
            RolloutOptions options,
            String tokenHash,
            StateView view,
            Consumer<Answer> onResponse) {
        Command command = new Command.Submit(submit.job(), Command.ANY_INDEX, submit.submitTimeMs());
        Refusal refusal = validator.refusal(command, view, pendingRegistrations);
        refusal = refusal == null ? CommandRules.levelOf(command, view, view.level()) : refusal;
        refusal = refusal == null ? LargeGangs.refusal(command, view, validator.maxEntryBytes()) : refusal;
        if (refusal == null) {
            submissions.flush();
            FederationState.Submission submission = new FederationState.Submission(
                    submit.job(),
                    submit.submitTimeMs(),
                    submit.checkIndexes(),
                    submit.isForced(),
                    stagedSource(submit.source()),
                    tokenHash,
                    options);
            federation.submit(submit.requestId(), submission, onResponse);
        } else {
            onResponse.accept(new Refused(submit.requestId(), refusal));
        }
    }

    private Opaque stagedSource(Opaque source) {
        return fits(source, STAGED_JOB_COPIES) ? source : Opaque.NONE;
    }

    /** Whether there is a source, and one entry has room for it beside copies of the job that was just validated. */
    private boolean fits(Opaque source, int jobCopyCount) {
        long entryBytes = (long) jobCopyCount * validator.checkedBytes() + source.lengthBytes() + ENTRY_SPARE_BYTES;
        return source.lengthBytes() > 0 && entryBytes <= validator.maxEntryBytes();
    }

    private void propose(
            GatewayMessage.Propose propose, Principal sender, StateView view, int level, Consumer<Answer> onResponse) {
        Command command = propose.command() instanceof Command.RegisterNodes register
                ? new Command.RegisterNodes(
                        register.nodes().stream()
                                .map(node -> Level3EvictionGuard.of(sender.claim(node), view, level))
                                .toList(),
                        register.options())
                : propose.command() instanceof Command.Report report ? report.readableAt(level) : propose.command();
        Refusal refusal = CommandRules.levelOf(command, view, level);
        if (refusal == null) {
            // A report that came over a link has been decoded once, so it can be decoded again.
            boolean isSmallReport = command instanceof Command.Report report
                    && !report.isBatch()
                    && reports.fits(report.nodes().get(0));
            refusal = sender.kind() != Principal.Kind.SERVER && isSmallReport
                    ? validator.violation(command, view, pendingRegistrations)
                    : validator.refusal(propose, command, view, pendingRegistrations);
        }
        if (refusal == null && command instanceof Command.RegisterNodes register) {
            refusal = ClonedNodes.refusal(register.nodes(), view);
        }
        refusal = refusal == null ? LargeGangs.refusal(command, view, validator.maxEntryBytes()) : refusal;
        if (refusal != null) {
            onResponse.accept(new Refused(propose.requestId(), refusal));
            return;
        }
        if (tasks.admission().postponesResults(command, view)) {
            onResponse.accept(new Busy(propose.requestId()));
            return;
        }
        Command fitted = tasks.admission().fitted(translated(command, view, level), view);
        Consumer<Answer> admitted =
                tasks.admission().admit(GrowthTable.of(fitted, view), view, propose.requestId(), onResponse);
        if (admitted == null) {
            return;
        }
        boolean hasParts = ApplyRule.ENTRIES_ARE_BOUNDED.holdsAt(level);
        if (hasParts && view.hasGates() && PipelineRequests.isStop(command)) {
            admitted = tasks.pipelines().afterCascade(admitted);
        }
        if (hasParts && command instanceof Command.ResumePipeline resume) {
            submissions.flush();
            tasks.pipelines().resume(propose.requestId(), resume, validator.maxEntryBytes(), admitted);
        } else if (command instanceof Command.StopJob stop && mayShareEntry(stop, view, level)) {
            submissions.stop(propose.requestId(), stop, validator.checkedBytes(), admitted);
        } else if (hasParts && NodeCommandSplitter.isForNodes(command)) {
            List<Command> parts = NodeCommandSplitter.of(command, view);
            Consumer<Answer> joined = NodeCommandSplitter.joining(parts.size(), admitted);
            parts.forEach(part -> enqueue(propose.requestId(), part, view, level, joined));
        } else {
            enqueue(propose.requestId(), fitted, view, level, admitted);
        }
    }

    /**
     * Whether the stop may share an entry with other stops. A job with dependencies is excluded: the stop of another
     * job may cancel it, but only after the command of its entry.
     */
    private static boolean mayShareEntry(Command.StopJob stop, StateView view, int level) {
        JobVersion job = ApplyRule.STOPS_SHARE_ENTRIES.holdsAt(level) ? view.job(stop.job()) : null;
        return job != null && Dependency.allOf(job.spec()).isEmpty();
    }

    /**
     * Converts task states that a client has written as JSON into a report with compact states. Returns other commands
     * unchanged.
     */
    private Command translated(Command command, StateView view, int level) {
        Command.Report report = ApplyRule.TASK_STATES_ARE_A_COLUMN.holdsAt(level)
                        && command instanceof Command.WriteKeyValues write
                        && TaskStateQueue.accepts(write)
                ? TaskStateQueue.asReport(write, view)
                : null;
        return report != null && reports.fits(report.nodes().get(0)) ? report : command;
    }

    /** Proposes the command that was validated last, alone or with others of its kind. */
    private void enqueue(long requestId, Command command, StateView view, int level, Consumer<Answer> onResponse) {
        if (command instanceof Command.RegisterNodes register) {
            boolean decides = ApplyRule.LEADERS_DECIDE.holdsAt(level);
            register(
                    requestId,
                    decides ? ShrinkPolicy.decided(register, view, proposedNodes::of) : register,
                    onResponse);
        } else if (command instanceof Command.Report report) {
            reports.add(requestId, report.nodes().get(0), onResponse);
        } else if (command instanceof Command.SyncSession sync) {
            proposeSync(requestId, sync, view, level, onResponse);
        } else if (command instanceof Command.WriteKeyValues write && TaskStateQueue.accepts(write)) {
            taskStates.add(requestId, write, onResponse);
        } else if (ApplyRule.DISPATCHES_SHARE_ENTRIES.holdsAt(level)
                && command instanceof Command.Dispatch dispatch
                && dispatch.items().get(0).name() != null) {
            submissions.dispatch(requestId, dispatch.items().get(0), validator.checkedBytes(), onResponse);
        } else {
            propose(requestId, command, onResponse);
        }
    }

    /** Proposes the call of a worker, after the reports that came before. */
    private void proposeSync(
            long requestId, Command.SyncSession sync, StateView view, int level, Consumer<Answer> onResponse) {
        reports.doWork(view, level);
        tasks.beforeReport(sync.reported());
        boolean decides = ApplyRule.LEADERS_DECIDE.holdsAt(level);
        Command.SyncSession decided = decides ? ReportPolicy.decided(sync, view, view.index()) : sync;
        EvaluationDispatcher dispatcher = tasks.dispatcher();
        String nodeId = sync.reported().nodeId();
        // An entry of the node that is in flight may report the same ends, which the view still shows as holding their
        // room.
        boolean isOnlyCall = openCallCounts.merge(nodeId, 1, Integer::sum) == 1;
        int startsMax = isOnlyCall ? sync.fields().get(DecisionFields.SPARE_STARTS) : 0;
        submissions.flush(); // A submission precedes the call in the log, and may outrank an heir.
        List<Heir> heirs = dispatcher.heirsOf(sync.reported(), startsMax, 1);
        Command command = heirs.isEmpty()
                ? decided
                : new Command.SyncSession(
                        sync.session(),
                        sync.seenIndex(),
                        sync.reported(),
                        sync.claimed(),
                        decided.fields().with(DecisionFields.HEIRS, heirs));
        propose(requestId, command, response -> {
            openCallCounts.computeIfPresent(nodeId, (_, count) -> count == 1 ? null : count - 1);
            onResponse.accept(response);
            if (!heirs.isEmpty()) {
                dispatcher.onHandOver(heirs);
            }
        });
        tasks.afterReport(nodeId);
    }

    private boolean isKnown(String nodeId, StateView view) {
        return view.node(nodeId) != null || pendingRegistrations.has(nodeId);
    }

    private void register(long requestId, Command.RegisterNodes register, Consumer<Answer> onResponse) {
        pendingRegistrations.begin(register.nodes());
        proposedNodes.begin(register.nodes());
        propose(requestId, register, response -> {
            pendingRegistrations.end(register.nodes());
            proposedNodes.end(register.nodes());
            onResponse.accept(response);
        });
    }

    private void steer(GatewayMessage.Steer steer, StateView view, Consumer<Answer> onResponse) {
        Deployment open = newestOpen(steer, view);
        if (open == null) {
            onResponse.accept(
                    new Refused(steer.requestId(), Refusal.of(RefusalCode.NO_OPEN_DEPLOYMENT, steer.job(), region)));
            return;
        }
        RolloutMembership membership = open.membership();
        boolean isSteerable = steer.verb() == RolloutVerb.UNBLOCK || steer.verb() == RolloutVerb.FAIL;
        if (!isSteerable || (membership == null && steer.verb() == RolloutVerb.UNBLOCK)) {
            onResponse.accept(
                    new Refused(steer.requestId(), Refusal.of(RefusalCode.VERB_NOT_FOR_OPERATORS, steer.verb())));
        } else if (membership == null) {
            propose(steer.requestId(), new Command.FailDeployment(open.id(), StatusReason.OPERATOR, ""), onResponse);
        } else {
            propose(
                    steer.requestId(),
                    new Command.MoveRollout(
                            steer.verb(),
                            membership.rolloutId(),
                            steer.job(),
                            open.version().jobVersion(),
                            StatusReason.OPERATOR,
                            region),
                    onResponse);
        }
    }

    /** The newest open deployment; for UNBLOCK the newest started deployment, as a newer version may be pending. */
    private static @Nullable Deployment newestOpen(GatewayMessage.Steer steer, StateView view) {
        List<Deployment> deployments = view.deploymentsOfJob(steer.job());
        for (int i = deployments.size() - 1; i >= 0; i--) {
            DeploymentStatus status = deployments.get(i).status();
            boolean isWanted = steer.verb() != RolloutVerb.UNBLOCK || status != DeploymentStatus.PENDING;
            if (!status.isTerminal() && isWanted) {
                return deployments.get(i);
            }
        }
        return null;
    }

    /** Proposes a command, after the jobs and stops that came before it. */
    private void propose(long requestId, Command command, Consumer<Answer> onResponse) {
        submissions.flush();
        tasks.beforeCommand(command);
        proposals.propose(command, new Proposals.OutcomeHandler() {
            @Override
            public void applied(CommandOutcome outcome) {
                Responses.respond(requestId, outcome, onResponse);
            }

            @Override
            public void lost(Proposals.Loss loss, String reason) {
                onResponse.accept(Responses.lost(requestId, loss, reason));
            }
        });
    }
}
