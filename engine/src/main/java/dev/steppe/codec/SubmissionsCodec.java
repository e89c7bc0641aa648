package dev.steppe.codec;

import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.command.sbe.MessageHeaderEncoder;
import dev.steppe.command.sbe.SubmitJobsDecoder;
import dev.steppe.command.sbe.SubmitJobsEncoder;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The binary form of an entry that submits several jobs. Of each job, it leaves out the beginning and the end that its
 * bytes have in common with those of the job before: jobs that are submitted together are mostly alike.
 */
final class SubmissionsCodec {
    /** Written before the number of jobs if each job is followed by its source: the form before level 5. */
    private static final int HAS_SOURCES = -1;
    /**
     * Written before the number of jobs if each job is followed by its fields. An entry without any field has neither
     * marker.
     */
    private static final int HAS_FIELDS = -2;
    /** Written in place of the number of jobs if the command is not a batch, but the request of one job with fields. */
    private static final int REQUEST = -3;

    private static final FieldsCodec FIELDS = FieldsCodec.of(Submission.FIELDS);

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final JobEncoder encoder;
    private final WordTable names = new WordTable();
    private final JobTemplates templates = new JobTemplates(JobTemplates.LOG_KEPT_BYTES);
    private final WireWriter writer = new WireWriter(new UnsafeBuffer(new byte[0]));
    private final WireReader reader = new WireReader(new UnsafeBuffer(new byte[0]));
    private final WireWriter jobWriter = new WireWriter(new UnsafeBuffer(new byte[0]));
    private final WireReader jobReader = new WireReader(new UnsafeBuffer(new byte[0]));
    /** The bytes of this job, and of the one before, without key and name. */
    private ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();

    private ExpandableArrayBuffer bytesBefore = new ExpandableArrayBuffer();
    private int lengthBefore;
    private long submitTimeMs;
    private final JobCodec hashes = new JobCodec();
    /** The jobs that were read last, and the hashes of their specs. */
    private final List<Job> latestJobs = new ArrayList<>();

    private long[] latestHashes = new long[16];
    private int nextHash;

    SubmissionsCodec(JobEncoder encoder) {
        this.encoder = encoder;
    }

    void forLevel(int level) {
        writer.forLevel(level);
        jobWriter.forLevel(level);
    }

    private void begin() {
        names.clear();
        lengthBefore = 0;
        submitTimeMs = 0;
    }

    /** Makes the job whose bytes are complete the previous job. */
    private void next(int lengthBytes) {
        ExpandableArrayBuffer older = bytesBefore;
        bytesBefore = bytes;
        bytes = older;
        lengthBefore = lengthBytes;
    }

    /** Writes {@code command}, in the form with sources if {@code hasOnlySources}; returns the number of bytes. */
    int encode(Command.Submit command, boolean hasOnlySources, MutableDirectBuffer buffer, int offset) {
        boolean hasFields = hasFields(command.items());
        beginWriting(buffer, offset);
        if (hasFields && command.isBatch()) {
            writer.var(hasOnlySources ? HAS_SOURCES : HAS_FIELDS);
        }
        writer.var(command.isBatch() ? command.items().size() : REQUEST);
        for (Submission item : command.items()) {
            put(item);
            if (hasFields && hasOnlySources) {
                BasicCodecs.OPAQUE.put(item.source(), writer);
            } else if (hasFields) {
                FIELDS.put(item.fields(), writer);
            }
        }
        return writer.offset() - offset;
    }

    private static boolean hasFields(List<Submission> items) {
        for (int i = 0; i < items.size(); i++) {
            if (!items.get(i).fields().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private WireWriter beginWriting(MutableDirectBuffer buffer, int offset) {
        begin();
        return writer.begin(
                buffer,
                new SubmitJobsEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .limit());
    }

    private void put(Submission submission) {
        Job job = submission.job();
        names.put(job.key().namespace(), writer);
        names.put(job.key().id(), writer);
        names.put(job.name(), writer);
        writer.var(submission.checkIndex()).var(submission.submitTimeMs() - submitTimeMs);
        submitTimeMs = submission.submitTimeMs();
        encoder.putRest(job, jobWriter.begin(bytes, 0));
        int lengthBytes = jobWriter.offset();
        int begin = commonBegin(lengthBytes);
        int end = commonEnd(lengthBytes, begin, 0);
        writer.var(begin).var(end);
        writer.bytes(Arrays.copyOfRange(bytes.byteArray(), begin, lengthBytes - end));
        next(lengthBytes);
    }

    /** Reads the command of {@code length} bytes that {@code cursor} has opened. */
    Command decode(WireCursor cursor, DirectBuffer buffer, int offset, int length) throws MalformedBytes {
        cursor.block(SubmitJobsDecoder.BLOCK_LENGTH);
        begin();
        int headerBytes = MessageHeaderEncoder.ENCODED_LENGTH;
        reader.begin(buffer, offset + headerBytes, length - headerBytes);
        latestJobs.clear();
        nextHash = 0;
        int startOffset = reader.offset();
        long form = reader.var();
        int jobCount = form == REQUEST
                ? 1
                : (form == HAS_SOURCES || form == HAS_FIELDS ? reader : reader.moveTo(startOffset)).count(8);
        List<Submission> items = new ArrayList<>(jobCount);
        for (int i = 0; i < jobCount; i++) {
            items.add(take(form));
        }
        reader.end();
        if ((form == HAS_FIELDS || form == REQUEST) && !hasFields(items)) {
            throw new MalformedBytes("an entry announces the fields of its jobs and has none");
        }
        return new Command.Submit(items, form != REQUEST);
    }

    private Submission take(long form) throws MalformedBytes {
        JobKey key = WireCursor.jobKey(names.take(reader), names.take(reader));
        String name = names.take(reader);
        long checkIndex = reader.var();
        submitTimeMs += reader.var();
        int begin = reader.number();
        int end = reader.number();
        if (begin < 0 || end < 0 || end > lengthBefore - begin) {
            throw new MalformedBytes(
                    "a job shares more bytes with the previous job than that job has, before byte " + reader.offset());
        }
        int middleBytes = reader.count(1);
        int lengthBytes = begin + middleBytes + end;
        bytes.checkLimit(lengthBytes);
        System.arraycopy(bytesBefore.byteArray(), 0, bytes.byteArray(), 0, begin);
        reader.copy(bytes.byteArray(), begin, middleBytes);
        System.arraycopy(bytesBefore.byteArray(), lengthBefore - end, bytes.byteArray(), lengthBytes - end, end);
        if (begin != commonBegin(lengthBytes) || end != commonEnd(lengthBytes, begin, end)) {
            throw new MalformedBytes(
                    "a job repeats bytes that it must share with the previous job, before byte " + reader.offset());
        }
        Job job = templates.take(key, name, bytes, lengthBytes, jobReader);
        noteHash(job, lengthBytes);
        next(lengthBytes);
        return new Submission(job, checkIndex, submitTimeMs, takeFields(form));
    }

    private Fields takeFields(long form) throws MalformedBytes {
        if (form == HAS_SOURCES) {
            return Fields.NONE.with(Submission.SOURCE, BasicCodecs.OPAQUE.take(reader));
        }
        return form == HAS_FIELDS || form == REQUEST ? FIELDS.take(reader) : Fields.NONE;
    }

    private void noteHash(Job job, int lengthBytes) {
        if (latestJobs.size() == latestHashes.length) {
            latestHashes = Arrays.copyOf(latestHashes, 2 * latestHashes.length);
        }
        latestHashes[latestJobs.size()] = hashes.specHash(job, bytes.byteArray(), lengthBytes);
        latestJobs.add(job);
    }

    /**
     * Whether {@link #latestHash} is the hash of {@code job}. Hashes are requested in the order in which the jobs were
     * read.
     */
    @SuppressWarnings("ReferenceEquality") // An equal job only costs an encoding.
    boolean isNext(Job job) {
        while (nextHash < latestJobs.size() && latestJobs.get(nextHash) != job) {
            nextHash++;
        }
        return nextHash < latestJobs.size();
    }

    /** The hash of the job for which {@link #isNext} was true. */
    long latestHash() {
        return latestHashes[nextHash];
    }

    private int commonBegin(int lengthBytes) {
        int mismatch = Arrays.mismatch(bytes.byteArray(), 0, lengthBytes, bytesBefore.byteArray(), 0, lengthBefore);
        return mismatch < 0 ? lengthBytes : mismatch;
    }

    /** The length of the common end behind {@code begin}, of which {@code knownBytes} need no comparison. */
    private int commonEnd(int lengthBytes, int begin, int knownBytes) {
        int most = Math.min(lengthBytes, lengthBefore) - begin;
        int count = knownBytes;
        while (count + Long.BYTES <= most
                && bytes.getLong(lengthBytes - count - Long.BYTES)
                        == bytesBefore.getLong(lengthBefore - count - Long.BYTES)) {
            count += Long.BYTES;
        }
        while (count < most
                && bytes.getByte(lengthBytes - count - 1) == bytesBefore.getByte(lengthBefore - count - 1)) {
            count++;
        }
        return count;
    }
}
