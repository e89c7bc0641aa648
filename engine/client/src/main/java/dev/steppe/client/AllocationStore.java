package dev.steppe.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import dev.steppe.client.machine.DamagedFileException;
import dev.steppe.client.machine.RecordFiles;
import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.JobCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.PlacementCodecs;
import dev.steppe.codec.ValueCodec;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.placement.Allocation.Slot;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a client remembers of its allocations. Each has a directory with its assignment, written once, and two files
 * that hold its progress in turn: if the newer one is torn, the older one still says which tasks run. Starting a run
 * twice has no effect, so progress that is a little old does no harm. Owned by the client's thread.
 */
final class AllocationStore {
    private static final System.Logger LOG = System.getLogger(AllocationStore.class.getName());
    private static final String ASSIGNMENT = "assignment";
    private static final List<String> SLOTS = List.of("progress-0", "progress-1");
    /**
     * Slots are padded to almost a block. A file's length and its data reach the disk at different times, so a power
     * cut would tear both slots if every write changed the length.
     */
    private static final int SLOT_STEP_BYTES = 4_000;

    private static final ObjectReader PROGRESS = Jackson.MAPPER
            .readerFor(AllocationProgress.class)
            .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private static final ValueCodec<AssignedAllocation> CODEC = ValueCodec.of(
            (allocation, out) -> {
                BasicCodecs.ALLOCATION_ID.put(allocation.id(), out);
                out.text(allocation.slot().group());
                out.var(allocation.slot().ordinal());
                JobCodecs.JOB.put(allocation.job(), out);
                out.var(allocation.jobVersion());
                out.var(allocation.deploymentId());
                PlacementCodecs.HELD.put(allocation.held(), out);
                BasicCodecs.ALLOCATION_ID.rows().put(allocation.after(), out);
            },
            in -> {
                var id = BasicCodecs.ALLOCATION_ID.take(in);
                String group = in.text();
                int ordinal = in.number();
                var job = JobCodecs.JOB.take(in);
                return new AssignedAllocation(
                        id,
                        new Slot(job.key(), group, ordinal),
                        job,
                        in.var(),
                        in.var(),
                        PlacementCodecs.HELD.take(in),
                        BasicCodecs.ALLOCATION_ID.rows().take(in));
            });

    private final RecordFiles files;
    private final Map<String, Long> sequences = new HashMap<>();

    /**
     * One stored allocation.
     *
     * @param name the allocation's id as text
     * @param assignment null if it is damaged
     * @param progress null if there is none, or all of it is damaged
     */
    record Stored(
            String name,
            @Nullable AssignedAllocation assignment,
            @Nullable AllocationProgress progress) {}

    AllocationStore(RecordFiles files) {
        this.files = files;
    }

    /** Writes the assignment, to survive a power cut as well; a new one from a second later on. */
    void save(AssignedAllocation allocation) throws IOException {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        WireWriter writer = new WireWriter(buffer).begin(buffer, 0);
        CODEC.put(allocation, writer);
        files.write(allocation.id().toString(), ASSIGNMENT, Arrays.copyOf(buffer.byteArray(), writer.offset()), true);
    }

    /** Writes how far the allocation has come. */
    void save(AssignedAllocation allocation, AllocationProgress progress) throws IOException {
        String name = allocation.id().toString();
        long sequence = sequences.merge(name, 1L, Long::sum);
        byte[] json = Jackson.MAPPER.writeValueAsBytes(progress);
        byte[] content = new byte[((Long.BYTES + json.length) / SLOT_STEP_BYTES + 1) * SLOT_STEP_BYTES];
        Arrays.fill(content, (byte) ' ');
        ByteBuffer.wrap(content).putLong(sequence).put(json);
        files.write(name, SLOTS.get((int) (sequence % 2)), content, false);
    }

    /** Forgets an allocation. */
    void delete(String name) throws IOException {
        sequences.remove(name);
        files.delete(name);
    }

    /**
     * All allocations, ordered by id.
     *
     * @throws IOException if a record cannot be read, but may be intact: its tasks would be killed without it
     */
    List<Stored> load() throws IOException {
        List<Stored> records = new ArrayList<>();
        for (String name : files.folders()) {
            try {
                records.add(AllocationDirectories.idOf(name).isPresent() ? load(name) : new Stored(name, null, null));
            } catch (IOException | MalformedBytes | RuntimeException e) {
                throw new IOException(
                        "the record state/" + name + " cannot be read (" + e + "), so no task was touched. Make it"
                                + " readable, start the release that wrote it, or delete it to have its tasks killed",
                        e);
            }
        }
        return records;
    }

    /** Null if the file is missing or damaged. */
    private byte @Nullable [] read(String name, String file) throws IOException {
        try {
            return files.read(name, file).orElse(null);
        } catch (DamagedFileException e) {
            LOG.log(Level.WARNING, "a part of the record of allocation {0} is lost: {1}", name, e.getMessage());
            return null;
        }
    }

    private Stored load(String name) throws IOException, MalformedBytes {
        AssignedAllocation assignment = null;
        byte[] bytes = read(name, ASSIGNMENT);
        if (bytes != null) {
            UnsafeBuffer buffer = new UnsafeBuffer(bytes);
            WireReader reader = new WireReader(buffer).begin(buffer, 0, bytes.length);
            assignment = CODEC.take(reader);
            reader.end();
        }
        AllocationProgress progress = progress(name);
        boolean isCanary = progress != null && progress.isCanary();
        return new Stored(name, assignment != null && isCanary ? assignment.asCanary() : assignment, progress);
    }

    private @Nullable AllocationProgress progress(String name) throws IOException {
        TreeMap<Long, AllocationProgress> found = new TreeMap<>();
        for (String slot : SLOTS) {
            byte[] content = read(name, slot);
            try {
                if (content != null) {
                    byte[] json = Arrays.copyOfRange(content, Long.BYTES, content.length);
                    found.put(ByteBuffer.wrap(content).getLong(), PROGRESS.readValue(json));
                }
            } catch (IOException | RuntimeException e) {
                LOG.log(Level.WARNING, "an older record of allocation {0} has to do: {1}", name, e);
            }
        }
        if (found.isEmpty()) {
            return null;
        }
        sequences.put(name, found.lastKey());
        return found.lastEntry().getValue();
    }
}
