package dev.steppe.codec;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Command.Dispatch;
import dev.steppe.command.Command.LaunchPeriodic;
import dev.steppe.command.Command.ScaleGroup;
import dev.steppe.command.Command.StageJob;
import dev.steppe.command.Command.Submit;
import dev.steppe.command.Submission;
import dev.steppe.model.job.Preservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.MutableDirectBuffer;

/**
 * The forms that commands for jobs had before level 5, when each option was a {@code RareCommand} of its own. They are
 * read at every level, and written for the levels below 5 exactly as the releases wrote them. Nothing is added here: a
 * new option is a field. Stateless.
 */
final class OldJobForms {
    static final int STAGE_WITH_SOURCE = 27;

    private static final int DISPATCH_JOB = 6;
    private static final int DISPATCH_NAMED = 22;
    private static final int DISPATCH_WITH_PRIORITY = 33;
    private static final int DISPATCH_JOBS = 45;
    private static final int SUBMIT_WITH_SOURCE = 26;
    private static final int SUBMIT_WITH_PRIORITY = 35;
    private static final int SUBMIT_PRESERVING = 56;
    private static final int SUBMIT_STEP = 70;
    private static final int SCALE_WITH_EVENT = 28;
    private static final int FORCE_LAUNCH = 59;

    private OldJobForms() {}

    /** The readers by code, except the reader of {@link #STAGE_WITH_SOURCE}, which is also a part of other commands. */
    static Map<Integer, ValueCodec.Taker<Command>> readers() {
        Map<Integer, ValueCodec.Taker<Command>> readers = new TreeMap<>();
        readers.put(SUBMIT_WITH_SOURCE, in -> new Submit(takeWithSource(in)));
        readers.put(SUBMIT_WITH_PRIORITY, in -> new Submit(takePrioritizedJob(in)));
        readers.put(SUBMIT_PRESERVING, in -> new Submit(takePreserving(in)));
        readers.put(
                SUBMIT_STEP,
                in -> new Submit(
                        takePreserving(in).with(Submission.TOGETHER_IDS, List.copyOf(BasicCodecs.TEXTS.take(in)))));
        readers.put(DISPATCH_JOB, in -> new Dispatch(takeChild(in)));
        readers.put(DISPATCH_NAMED, in -> new Dispatch(takeChild(in).named(in.text())));
        readers.put(DISPATCH_WITH_PRIORITY, OldJobForms::takePrioritized);
        readers.put(DISPATCH_JOBS, OldJobForms::takeChildren);
        readers.put(
                SCALE_WITH_EVENT,
                in -> new Command.ScaleWithEvent(CommandFormats.SCALING.take(in), BasicCodecs.OPAQUE.take(in))
                        .current());
        readers.put(FORCE_LAUNCH, in -> CommandFormats.LAUNCH.take(in).forced());
        return readers;
    }

    /** Whether the old form of a batch can express the command. That form gives each job at most a source. */
    static boolean canState(Submit batch) {
        for (int i = 0; i < batch.items().size(); i++) {
            if (batch.items().get(i).hasOptions()) {
                return false;
            }
        }
        return true;
    }

    /** Writes the request of a job that has fields. */
    static int submit(CommandWriter writer, Submission item, MutableDirectBuffer buffer, int offset) {
        if (!item.hasOptions()) {
            return writer.rare(SUBMIT_WITH_SOURCE, OldJobForms::putWithSource, item, buffer, offset);
        } else if (!item.togetherIds().isEmpty()) {
            return writer.rare(SUBMIT_STEP, OldJobForms::putStep, item, buffer, offset);
        }
        return item.preservation().isEmpty()
                ? writer.rare(SUBMIT_WITH_PRIORITY, OldJobForms::putPrioritized, item, buffer, offset)
                : writer.rare(SUBMIT_PRESERVING, OldJobForms::putPreserving, item, buffer, offset);
    }

    private static void putWithSource(Submission item, ValueWriter out) {
        JobCodecs.JOB.put(item.job(), out);
        BasicCodecs.OPAQUE.put(item.source(), out.var(item.checkIndex()).var(item.submitTimeMs()));
    }

    private static Submission takeWithSource(WireReader in) throws MalformedBytes {
        return new Submission(JobCodecs.JOB.take(in), in.var(), in.var())
                .with(Submission.SOURCE, BasicCodecs.OPAQUE.take(in));
    }

    private static void putPrioritized(Submission item, ValueWriter out) {
        putWithSource(item, out);
        out.var(item.evalPriority());
    }

    /**
     * Reads a submission with a priority. Earlier releases refused the priority 0 in this form. The field treats 0 as
     * no priority, so 0 becomes -1, which is refused too.
     */
    private static Submission takePrioritizedJob(WireReader in) throws MalformedBytes {
        Submission item = takeWithSource(in);
        int priority = in.number();
        return item.with(Submission.EVAL_PRIORITY, priority == 0 ? -1 : priority);
    }

    private static void putPreserving(Submission item, ValueWriter out) {
        putWithSource(item, out);
        out.flag(item.preservation().counts()).flag(item.preservation().resources());
        out.var(item.evalPriority());
    }

    private static Submission takePreserving(WireReader in) throws MalformedBytes {
        return takeWithSource(in)
                .with(Submission.PRESERVATION, new Preservation(in.flag(), in.flag()))
                .with(Submission.EVAL_PRIORITY, in.number());
    }

    private static void putStep(Submission item, ValueWriter out) {
        putPreserving(item, out);
        BasicCodecs.TEXTS.put(item.togetherIds(), out);
    }

    /**
     * Whether an old form can express the command. A batch must name each child, and the form with a priority treats an
     * empty name as no name.
     */
    static boolean canState(Dispatch command) {
        return command.isBatch()
                ? command.items().stream().allMatch(item -> item.name() != null)
                : command.items().get(0).priority() == 0
                        || !"".equals(command.items().get(0).name());
    }

    static int dispatch(CommandWriter writer, Dispatch command, MutableDirectBuffer buffer, int offset) {
        if (command.isBatch()) {
            return writer.rare(DISPATCH_JOBS, OldJobForms::putChildren, command, buffer, offset);
        }
        ChildRequest item = command.items().get(0);
        if (item.priority() != 0) {
            return writer.rare(DISPATCH_WITH_PRIORITY, OldJobForms::putChildWithPriority, item, buffer, offset);
        }
        return item.name() == null
                ? writer.rare(DISPATCH_JOB, OldJobForms::putChild, item, buffer, offset)
                : writer.rare(DISPATCH_NAMED, OldJobForms::putNamed, item, buffer, offset);
    }

    private static void putChild(ChildRequest item, ValueWriter out) {
        BasicCodecs.JOB_KEY.put(item.parent(), out);
        BasicCodecs.TEXT_MAP.put(item.meta(), out);
        BasicCodecs.OPAQUE.put(item.payload(), out);
        out.var(item.submitTimeMs());
    }

    private static ChildRequest takeChild(WireReader in) throws MalformedBytes {
        return new ChildRequest(
                BasicCodecs.JOB_KEY.take(in), BasicCodecs.TEXT_MAP.take(in), BasicCodecs.OPAQUE.take(in), in.var());
    }

    private static void putNamed(ChildRequest item, ValueWriter out) {
        putChild(item, out);
        out.text(Objects.requireNonNullElse(item.name(), ""));
    }

    private static void putChildWithPriority(ChildRequest item, ValueWriter out) {
        putNamed(item, out);
        out.var(item.priority());
    }

    private static Dispatch takePrioritized(WireReader in) throws MalformedBytes {
        ChildRequest item = takeChild(in);
        String name = in.text();
        return new Dispatch((name.isEmpty() ? item : item.named(name)).with(ChildRequest.PRIORITY, in.number()));
    }

    private static void putChildren(Dispatch command, ValueWriter out) {
        out.var(command.items().size());
        command.items().forEach(item -> putChildWithPriority(item, out));
    }

    private static Dispatch takeChildren(WireReader in) throws MalformedBytes {
        int count = in.count(1);
        List<ChildRequest> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            items.add(takeChild(in).named(in.text()).with(ChildRequest.PRIORITY, in.number()));
        }
        return new Dispatch(items);
    }

    static void putStage(StageJob stage, ValueWriter out) {
        JobCodecs.JOB.put(stage.spec(), out);
        RolloutCodecs.MEMBERSHIP.put(
                stage.membership(), out.var(stage.version()).var(stage.checkIndex()));
        BasicCodecs.OPAQUE.put(stage.source(), out.var(stage.submitTimeMs()));
    }

    static StageJob takeStage(WireReader in) throws MalformedBytes {
        return new StageJob(JobCodecs.JOB.take(in), in.var(), in.var(), RolloutCodecs.MEMBERSHIP.take(in), in.var())
                .withSource(BasicCodecs.OPAQUE.take(in));
    }

    static int scale(CommandWriter writer, ScaleGroup command, MutableDirectBuffer buffer, int offset) {
        return command.options().isEmpty()
                ? writer.rare(command, buffer, offset)
                : writer.rare(SCALE_WITH_EVENT, OldJobForms::putWithEvent, command, buffer, offset);
    }

    private static void putWithEvent(ScaleGroup command, ValueWriter out) {
        CommandFormats.SCALING.put(command, out);
        BasicCodecs.OPAQUE.put(command.event(), out);
    }

    static int launch(CommandWriter writer, LaunchPeriodic command, MutableDirectBuffer buffer, int offset) {
        return command.isForced()
                ? writer.rare(FORCE_LAUNCH, CommandFormats.LAUNCH::put, command, buffer, offset)
                : writer.rare(command, buffer, offset);
    }
}
