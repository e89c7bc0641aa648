package dev.steppe.codec;

import dev.steppe.command.Command;
import dev.steppe.command.sbe.CommitPlansDecoder;
import dev.steppe.command.sbe.CompactPlansDecoder;
import dev.steppe.command.sbe.MessageHeaderDecoder;
import dev.steppe.command.sbe.RareCommandDecoder;
import dev.steppe.command.sbe.SubmitJobsDecoder;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The binary form of every command ({@code command-schema.xml}). A command is written for a level: that of the region
 * for its log, and that of the peer for a link. Equal commands have equal bytes at one level. Bytes that no release has
 * written are refused before memory is allocated for them. Owned by one thread.
 */
public final class CommandCodec {
    /** The code of the {@code RareCommand} that has the message of any command, and then its options. */
    private static final int WITH_OPTIONS = 101;

    private final PlanCodec plans = new PlanCodec();
    private final JobEncoder encoder = new JobEncoder();
    private final SubmissionsCodec submissions = new SubmissionsCodec(encoder);
    private final CompactPlanCodec compactPlans = new CompactPlanCodec(plans);
    private final CommandWriter writer = new CommandWriter(encoder, plans, compactPlans, submissions);
    private final WireCursor cursor = new WireCursor();
    private final JobCodec jobs = new JobCodec();
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer();
    private final WireWriter scratchWriter = new WireWriter(scratch);
    private final WireReader rare = new WireReader(scratch);

    /** The binary form of a job without its key and name; equal for jobs that are {@linkplain Job#isLike alike}. */
    public byte[] bodyOf(Job job, int level) {
        encoder.putRest(job, scratchWriter.forLevel(level).begin(scratch, 0));
        return scratchWriter.writtenSince(0);
    }

    /**
     * Caches {@code body}, a result of {@link #bodyOf}: the next submission of this same object is encoded with a copy
     * of it.
     */
    public void keep(Job job, byte[] body, int level) {
        encoder.keep(job, body, level);
    }

    /** Writes {@code command} for the newest level. */
    public int encode(Command command, MutableDirectBuffer buffer, int offset) {
        return encode(command, ApplyRule.NEWEST_LEVEL, buffer, offset);
    }

    /**
     * Writes {@code command} at {@code offset}; returns the number of bytes. {@code buffer} must be large enough or
     * expand. More than 65,534 rows of one kind (nodes, plans, placements of a plan, strings of an entry) or a node id
     * or group name beyond 65,534 bytes in a plan are a broken invariant: {@code JobRules} and the batching of the
     * proposers prevent them.
     *
     * @param level the level of the readers. Nothing is dropped for them: a command that their forms cannot express
     *     gets a newer form, which they refuse as unsupported.
     */
    public int encode(Command command, int level, MutableDirectBuffer buffer, int offset) {
        writer.forLevel(level);
        return write(command, buffer, offset) - offset;
    }

    /**
     * Writes the command, and returns the end of the message. The format of a command writes only the options that have
     * an old form.
     */
    private int write(Command command, MutableDirectBuffer buffer, int offset) {
        CommandFormat<?> format = CommandFormats.of(command);
        if (command.options().isEmpty() || writer.isUntagged(command)) {
            return format.encode(writer, command, buffer, offset);
        }
        int endOffset = format.encode(writer, command.withOptions(Fields.NONE), buffer, offset);
        byte[] message = new byte[endOffset - offset];
        buffer.getBytes(offset, message);
        FieldsCodec options = FieldsCodec.of(Objects.requireNonNull(command.optionSet()));
        return writer.rare(
                WITH_OPTIONS,
                (fields, out) -> options.put(fields, out.bytes(message)),
                command.options(),
                buffer,
                offset);
    }

    /** {@link JobCodec#specHash}, faster for the jobs of the command that was read last. */
    public long specHash(Job job) {
        return submissions.isNext(job) ? submissions.latestHash() : cursor.specHash(job, jobs);
    }

    /** Reads the command that fills exactly {@code length} bytes; keeps no reference to {@code buffer}. */
    public Command decode(DirectBuffer buffer, int offset, int length) throws MalformedBytes {
        int templateId = cursor.open(buffer, offset, length);
        return templateId == RareCommandDecoder.TEMPLATE_ID && openRare(buffer, offset, length) == WITH_OPTIONS
                ? readWithOptions(buffer)
                : read(templateId, buffer, offset, length);
    }

    /** Returns the code of the {@code RareCommand}, and leaves {@link #rare} positioned after that code. */
    private int openRare(DirectBuffer buffer, int offset, int length) throws MalformedBytes {
        cursor.block(RareCommandDecoder.BLOCK_LENGTH);
        int headerBytes = MessageHeaderDecoder.ENCODED_LENGTH;
        int contentBytes =
                rare.begin(buffer, offset + headerBytes, length - headerBytes).nestedBytes();
        if (rare.offset() + contentBytes != offset + length) {
            throw new MalformedBytes((offset + length - rare.offset() - contentBytes) + " bytes follow the message");
        }
        return rare.number();
    }

    private Command readWithOptions(DirectBuffer buffer) throws MalformedBytes {
        int length = rare.count(1);
        int offset = rare.offset();
        rare.skip(length);
        Command command = read(cursor.open(buffer, offset, length), buffer, offset, length);
        FieldSet declared = command.optionSet();
        if (declared == null) {
            throw MalformedBytes.unsupported(command.getClass().getSimpleName() + " has no options");
        }
        Fields options = FieldsCodec.of(declared).take(rare);
        rare.end();
        if (options.isEmpty() || !command.options().isEmpty()) {
            throw new MalformedBytes("a command that announces options has none, or has them twice");
        }
        return command.withOptions(options);
    }

    private Command read(int templateId, DirectBuffer buffer, int offset, int length) throws MalformedBytes {
        if (templateId == CommitPlansDecoder.TEMPLATE_ID) {
            return plans.decode(cursor, buffer, offset);
        }
        if (templateId == SubmitJobsDecoder.TEMPLATE_ID) {
            return submissions.decode(cursor, buffer, offset, length);
        }
        if (templateId == CompactPlansDecoder.TEMPLATE_ID) {
            return compactPlans.decode(cursor, buffer, offset, length);
        }
        return CommandReader.decode(templateId, cursor, buffer, offset);
    }
}
