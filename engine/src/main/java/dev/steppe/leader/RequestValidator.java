package dev.steppe.leader;

import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.WireWriter;
import dev.steppe.command.Command;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.fsm.CommandTable;
import dev.steppe.fsm.ValidationContext;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.node.PendingRegistrations;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.ValidJobs;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.IdentityHashMap;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a client's command may be proposed. A command that breaks a rule is refused when it is applied, but a
 * command that cannot be decoded would stop every replica; so each command is encoded and decoded here first. Used by
 * one thread at a time: the leader agent has one, and {@link SubmissionChecks} has others.
 */
final class RequestValidator {
    private final CommandCodec codec;
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer(4_096);
    private final ValidJobs valid = new ValidJobs();

    /** The templates for which a job has been decoded, keyed by the job's first group, which every valid job has. */
    private final JobTemplateCache<Decoded> decoded = new JobTemplateCache<>();

    private final WireWriter names = new WireWriter(scratch);

    /** The submissions of this duty cycle that other threads have validated. */
    private final IdentityHashMap<GatewayMessage.Ask, LeaderMessage.Validated> validated =
            new IdentityHashMap<>(); // look-up only

    private final int maxEntryBytes;
    private int level = ApplyRule.NEWEST_LEVEL;
    private int checkedBytes;
    private byte[] checkedBody = {};

    /**
     * Creates a validator.
     *
     * @param codec the codec of the {@link Proposals}, which then keeps the bytes of a job for its entry
     * @param maxEntryBytes longest command that the log accepts
     */
    RequestValidator(CommandCodec codec, int maxEntryBytes) {
        this.codec = codec;
        this.maxEntryBytes = maxEntryBytes;
    }

    /** Commands are encoded for a region of {@code regionLevel} from now on. */
    void useLevel(int regionLevel) {
        if (regionLevel != level) {
            level = regionLevel;
            decoded.clear();
        }
    }

    /** The length of the last command that was not refused. */
    int checkedBytes() {
        return checkedBytes;
    }

    /** The job that was validated last will be proposed, and is not encoded again for that. */
    void keepBytes(Job job) {
        codec.keep(job, checkedBody, level);
    }

    /** Longest command that the log accepts. */
    int maxEntryBytes() {
        return maxEntryBytes;
    }

    /**
     * Why {@code command} is not proposed; null if it is.
     *
     * @param registrations nodes that count as known, although the view does not have them yet
     */
    @Nullable
    Refusal refusal(Command command, StateView view, PendingRegistrations registrations) {
        return refusal(command, view, registrations, /* isDecodable= */ false);
    }

    private @Nullable Refusal refusal(
            Command command, StateView view, PendingRegistrations registrations, boolean isDecodable) {
        try {
            Refusal refusal = violation(command, view, registrations);
            return refusal != null || isDecodable ? refusal : encodingRefusal(command);
        } catch (RuntimeException | StackOverflowError e) {
            // Only the command is involved here, so any exception is the command's fault.
            return Refusal.of(RefusalCode.COMMAND_UNREADABLE, e);
        }
    }

    /**
     * Why the {@code command} of {@code request} is not proposed; null if it is. Skips the checks that another thread
     * has made already.
     */
    @Nullable
    Refusal refusal(GatewayMessage.Ask request, Command command, StateView view, PendingRegistrations registrations) {
        LeaderMessage.Validated known = validated.isEmpty() ? null : validated.remove(request);
        if (known == null || known.level != level) {
            return refusal(command, view, registrations);
        }
        checkedBody = known.body;
        checkedBytes = known.lengthBytes;
        return command instanceof Command.Submit
                ? null
                : refusal(command, view, registrations, /* isDecodable= */ true);
    }

    /** Notes that this very submission needs no validation, until {@link #forgetValidated}. */
    void remember(LeaderMessage.Validated submission) {
        validated.put(submission.request, submission);
    }

    /** Releases the submissions that were refused for another reason, forwarded or put off. */
    void forgetValidated() {
        if (!validated.isEmpty()) {
            validated.clear();
        }
    }

    /**
     * The encoded job if no state can make {@link #refusal} refuse the command; otherwise null. A stored job only ever
     * excuses a violation.
     */
    byte @Nullable [] bodyIfValid(Command.Submit command) {
        try {
            boolean isValid = SubmissionRules.refusal(command.items().get(0).job(), null, valid)
                            .isEmpty()
                    && encodingRefusal(command) == null;
            return isValid ? checkedBody : null;
        } catch (RuntimeException | StackOverflowError e) {
            return null; // The leader agent meets the same exception, and words the refusal.
        }
    }

    /** Whether an entry can hold the call, and every replica can decode it. */
    boolean isDecodable(Command.SyncSession call) {
        try {
            return encodingRefusal(call) == null;
        } catch (RuntimeException | StackOverflowError e) {
            return false; // The leader agent meets the same exception, and words the refusal.
        }
    }

    /**
     * Validates like {@link #refusal}, but without encoding. That is enough for a small command that has been decoded
     * before.
     */
    @Nullable
    Refusal violation(Command command, StateView view, PendingRegistrations registrations) {
        return CommandTable.of(command).validate(command, new LeaderContext(view, registrations, valid));
    }

    private @Nullable Refusal encodingRefusal(Command command) {
        Job job = plainJobOf(command);
        Decoded sibling = job == null ? null : decoded.get(job, job.groups().get(0));
        if (job != null && sibling != null && job.isLike(sibling.job)) {
            checkedBody = sibling.body;
            checkedBytes = sibling.restBytes + namesBytes(job);
        } else {
            if (job != null) {
                checkedBody = codec.bodyOf(job, level);
                keepBytes(job);
            }
            checkedBytes = codec.encode(command, level, scratch, 0);
        }
        if (checkedBytes > maxEntryBytes) {
            return Refusal.of(RefusalCode.COMMAND_TOO_LARGE, checkedBytes, maxEntryBytes);
        }
        if (sibling != null) {
            return null; // The rules for jobs have covered what differs from its template.
        }
        try {
            codec.decode(scratch, 0, checkedBytes);
            if (job != null) {
                decoded.put(job, job.groups().get(0), new Decoded(job, checkedBody, checkedBytes - namesBytes(job)));
            }
            return null;
        } catch (MalformedBytes e) {
            return Refusal.of(RefusalCode.COMMAND_MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    /** The job of a command that submits only that, without optional fields; otherwise null. */
    private static @Nullable Job plainJobOf(Command command) {
        return command instanceof Command.Submit submit
                        && !submit.isBatch()
                        && submit.items().get(0).fields().isEmpty()
                ? submit.items().get(0).job()
                : null;
    }

    private int namesBytes(Job job) {
        return names.begin(scratch, 0)
                .text(job.key().namespace())
                .text(job.key().id())
                .text(job.name())
                .offset();
    }

    /** A job that was decoded, its bytes, and the length of its submission without key and name. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Decoded(Job job, byte[] body, int restBytes) {}

    private record LeaderContext(StateView view, PendingRegistrations registrations, ValidJobs validJobs)
            implements ValidationContext {
        @Override
        public boolean hasNode(String nodeId) {
            return view.node(nodeId) != null || registrations.has(nodeId);
        }
    }
}
