package dev.steppe.region;

import dev.steppe.codec.JobCodec;
import dev.steppe.command.Command;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.reconcile.FailedVersions;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.FederationState.Submission;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.state.StateView;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Unanswered submissions of this region, at most one for each job. Also counts the request and response pairs with each
 * region: two before a job is run. Owned by {@link FederationState}.
 */
final class PendingSubmissions {
    private static final class Open {
        private final long clientToken;
        private final JobKey job;
        private final Submission submission;
        private final RolloutOptions options;
        private final TreeMap<String, Integer> pairs = new TreeMap<>();

        private Effect.@Nullable Denied denial;
        private boolean isStopped;

        private Open(long clientToken, Submission submission, RolloutOptions options) {
            this.options = options;
            this.clientToken = clientToken;
            this.submission = submission;
            job = submission.job().key();
        }
    }

    private record OpenCommand(long clientToken, JobKey job, boolean isSteering, String tokenHash) {}

    private final RegionDirectory directory;
    private final JobCodec codec = new JobCodec();
    private final TreeMap<Long, Open> open = new TreeMap<>();
    /** Commands of operators that the watcher has not answered: by ticket. */
    private final TreeMap<Long, OpenCommand> commands = new TreeMap<>();

    /** The level of each region, as of its last view. */
    private final TreeMap<String, Integer> levels = new TreeMap<>();

    private long lastTicket;

    PendingSubmissions(RegionDirectory directory) {
        this.directory = directory;
    }

    void numberTicketsAbove(long ticket) {
        lastTicket = Math.max(lastTicket, ticket);
    }

    /** Passes a submission to the watcher, or refuses it at once. */
    void submit(long clientToken, Submission submission, StateView view, FederationOutput output) {
        Job job = submission.job();
        boolean isRevert = submission.options().isRevert() && isStable(job, view);
        String refusal = refusal(job, isRevert);
        if (!refusal.isEmpty()) {
            output.addEffect(new Effect.Refused(clientToken, refusal));
            return;
        }
        RolloutOptions options =
                submission.options().toBuilder().revert(isRevert).build();
        open.put(++lastTicket, new Open(clientToken, submission, options));
        output.addEvent(new RolloutEvent.Submitted(
                lastTicket,
                job,
                codec.specHash(job),
                submission.submitTimeMs(),
                submission.checkIndexes(),
                submission.isForced()));
    }

    private static boolean isStable(Job job, StateView view) {
        return view.jobVersions(job.key()).stream()
                .anyMatch(kept -> (kept.stable() || hasPassedEmpty(kept, view))
                        && job.equals(Interpolation.submissionOf(kept.spec())));
    }

    /**
     * Whether the version was deployed successfully at count 0. A region with count 0 may not have kept the version as
     * stable, although the other regions have tried it.
     */
    private static boolean hasPassedEmpty(JobVersion version, StateView view) {
        Deployment latest = FailedVersions.latestOf(version, view);
        return latest != null && latest.status() == DeploymentStatus.SUCCESSFUL && latest.hasNoGoal();
    }

    RolloutOptions optionsOf(long ticket) {
        Open pending = open.get(ticket);
        return pending == null ? RolloutOptions.NONE : pending.options;
    }

    void noteLevel(String region, int level) {
        levels.put(region, level);
    }

    /** The command for {@code stage}, with the source and the options of its submission. */
    Command commandFor(RolloutIntent.Stage stage) {
        Open pending = submissionOf(stage.spec().key());
        return StageCommands.of(
                stage,
                pending != null
                        && pending.options.isRevert()
                        && stage.membership().strategy().isBasic(),
                pending == null ? Opaque.NONE : pending.submission.source(),
                levels.getOrDefault(stage.region(), 0));
    }

    private @Nullable Open submissionOf(JobKey job) {
        return open.values().stream()
                .filter(pending -> pending.job.equals(job))
                .findFirst()
                .orElse(null);
    }

    /** The token of the job's open submission; empty if there is none. */
    String submitterOf(JobKey job) {
        Open pending = submissionOf(job);
        return pending == null ? "" : pending.submission.tokenHash();
    }

    /** A token for which the job is read now; empty if there is none. */
    String readerOf(JobKey job) {
        String submitter = submitterOf(job);
        return submitter.isEmpty() ? tokenOf(command -> command.job.equals(job)) : submitter;
    }

    /** The token of the commands that steer the job's rollout now; empty if there is none. */
    String operatorOf(JobKey job) {
        return tokenOf(command -> command.isSteering && command.job.equals(job));
    }

    private String tokenOf(Predicate<OpenCommand> isWanted) {
        return commands.values().stream()
                .filter(command -> isWanted.test(command) && !command.tokenHash.isEmpty())
                .map(OpenCommand::tokenHash)
                .findFirst()
                .orElse("");
    }

    /** The job is being stopped in all regions, which its open submission must not undo. */
    void stop(JobKey job) {
        Open pending = submissionOf(job);
        if (pending != null) {
            pending.isStopped = true;
        }
    }

    boolean isStopped(JobKey job) {
        Open pending = submissionOf(job);
        return pending != null && pending.isStopped;
    }

    /** A region has denied a request about the job. If the job lists it, that is why the submission fails. */
    void denied(JobKey job, String region, String reason) {
        Open pending = submissionOf(job);
        Multiregion multiregion =
                pending == null ? null : pending.submission.job().multiregion();
        if (pending != null && multiregion != null && multiregion.regionNames().contains(region)) {
            pending.denial = new Effect.Denied(pending.clientToken, region, reason);
        }
    }

    /**
     * Passes an operator's command to the watcher. Its intents do not name their command, so only one token at a time
     * may steer a job: otherwise one could act with the rights of the other.
     */
    void command(long clientToken, FederationState.OperatorRequest request, FederationOutput output) {
        JobKey job = request.job();
        boolean isSteering = !request.verb().equals("status");
        if (isSteering
                && commands.values().stream()
                        .anyMatch(other -> other.isSteering
                                && other.job.equals(job)
                                && !other.tokenHash.equals(request.tokenHash()))) {
            output.addEffect(new Effect.Refused(
                    clientToken, "another command for the rollout of " + job + " is under way here: try again"));
            return;
        }
        commands.put(++lastTicket, new OpenCommand(clientToken, job, isSteering, request.tokenHash()));
        String rolloutId = request.arguments().getOrDefault("rollout", "");
        output.addEvent(new RolloutEvent.Commanded(lastTicket, job, rolloutId, request.verb(), request.arguments()));
    }

    /** The watcher's response to a command; ignored if the ticket is unknown. */
    void report(RolloutIntent.Report report, FederationOutput output) {
        OpenCommand command = commands.remove(report.requestId());
        if (command != null) {
            output.addEffect(new Effect.Reported(command.clientToken, report.refusal(), report.report()));
        }
    }

    /**
     * Why the submission is refused; empty if it is not. A revert defers a region that has left the federation, like
     * any other region that does not respond.
     */
    private String refusal(Job job, boolean isRevert) {
        Multiregion multiregion = job.multiregion();
        if (multiregion == null) {
            return "the job names no regions: submit it as a job of one region";
        }
        for (String region : multiregion.regionNames()) {
            if (!directory.isKnown(region) && !isRevert) {
                return "region " + region + " of the job is not federated with this one; known are "
                        + String.join(", ", directory.regions()) + ": join it, or remove it from the job";
            }
        }
        boolean isOpen = submissionOf(job.key()) != null;
        return isOpen ? "another submission of " + job.key() + " is under way here: submit again when it is over" : "";
    }

    /** The watcher's response; ignored if the ticket is unknown. */
    void reply(RolloutIntent.Reply reply, FederationOutput output) {
        Open submission = open.remove(reply.requestId());
        if (submission == null) {
            return;
        }
        if (submission.denial != null && !reply.refusal().isEmpty()) {
            output.addEffect(submission.denial);
            return;
        }
        output.addEffect(
                reply.refusal().isEmpty()
                        ? new Effect.Registered(
                                submission.clientToken, reply.rolloutId(), reply.version(), submission.pairs)
                        : new Effect.Refused(submission.clientToken, reply.refusal()));
    }

    /** {@code region} answered a request that belongs to the registration of {@code job}. */
    void countPair(JobKey job, String region) {
        for (Open submission : open.values()) {
            if (submission.job.equals(job)) {
                submission.pairs.merge(region, 1, Integer::sum);
            }
        }
    }

    /**
     * Answers all submissions and commands: their outcome is unknown. Tickets are not reused, so that a late reply of
     * the watcher matches nothing.
     */
    void close(String message, FederationOutput output) {
        open.values().forEach(submission -> output.addEffect(new Effect.Unknown(submission.clientToken, message)));
        open.clear();
        commands.values().forEach(command -> output.addEffect(new Effect.Unknown(command.clientToken, message)));
        commands.clear();
    }
}
