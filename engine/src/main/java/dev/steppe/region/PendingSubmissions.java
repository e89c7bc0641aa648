package dev.steppe.region;

import dev.steppe.codec.JobCodec;
import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Opaque;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.FederationState.Submission;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Unanswered submissions of this region, at most one for each job. Also counts the request and response pairs with each
 * region: two before a job is run. Owned by {@link FederationState}.
 */
final class PendingSubmissions {
    private static final class Open {
        private final long clientToken;
        private final JobKey job;
        private final Opaque source;
        private final TreeMap<String, Integer> pairs = new TreeMap<>();

        private Open(long clientToken, JobKey job, Opaque source) {
            this.clientToken = clientToken;
            this.source = source;
            this.job = job;
        }
    }

    private final RegionDirectory directory;
    private final JobCodec codec = new JobCodec();
    private final TreeMap<Long, Open> open = new TreeMap<>();
    /** Commands of operators that the watcher has not answered: the client's token by ticket. */
    private final TreeMap<Long, Long> commands = new TreeMap<>();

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
    void submit(long clientToken, Submission submission, FederationOutput output) {
        Job job = submission.job();
        String refusal = refusal(job);
        if (!refusal.isEmpty()) {
            output.addEffect(new Effect.Refused(clientToken, refusal));
            return;
        }
        open.put(++lastTicket, new Open(clientToken, job.key(), submission.source()));
        output.addEvent(new RolloutEvent.Submitted(
                lastTicket,
                job,
                codec.specHash(job),
                submission.submitTimeMs(),
                submission.checkIndexes(),
                submission.isForced()));
    }

    void noteLevel(String region, int level) {
        levels.put(region, level);
    }

    /** {@code stage} with the source of its submission, if that has one and all servers of the region can decode it. */
    Command withSource(Command.StageJob stage, String region) {
        if (ApplyRule.COMMANDS_COMMIT_TOGETHER.holdsAt(levels.getOrDefault(region, 0))) {
            for (Open submission : open.values()) {
                if (submission.job.equals(stage.spec().key()) && submission.source.lengthBytes() > 0) {
                    return new Command.StageWithSource(stage, submission.source);
                }
            }
        }
        return stage;
    }

    /** Passes an operator's command to the watcher. */
    void command(
            long clientToken, JobKey job, String verb, SortedMap<String, String> arguments, FederationOutput output) {
        commands.put(++lastTicket, clientToken);
        output.addEvent(new RolloutEvent.Commanded(lastTicket, job, "", verb, arguments));
    }

    /** The watcher's response to a command; ignored if the ticket is unknown. */
    void report(RolloutIntent.Report report, FederationOutput output) {
        Long clientToken = commands.remove(report.requestId());
        if (clientToken != null) {
            output.addEffect(new Effect.Reported(clientToken, report.refusal(), report.report()));
        }
    }

    private String refusal(Job job) {
        Multiregion multiregion = job.multiregion();
        if (multiregion == null) {
            return "the job names no regions: submit it as a job of one region";
        }
        for (String region : multiregion.regionNames()) {
            if (!directory.isKnown(region)) {
                return "region " + region + " of the job is not federated with this one; known are "
                        + String.join(", ", directory.regions());
            }
        }
        boolean isOpen = open.values().stream().anyMatch(submission -> submission.job.equals(job.key()));
        return isOpen ? "another submission of " + job.key() + " is under way here: submit again when it is over" : "";
    }

    /** The watcher's response; ignored if the ticket is unknown. */
    void reply(RolloutIntent.Reply reply, FederationOutput output) {
        Open submission = open.remove(reply.requestId());
        if (submission == null) {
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
        commands.values().forEach(token -> output.addEffect(new Effect.Unknown(token, message)));
        commands.clear();
    }
}
