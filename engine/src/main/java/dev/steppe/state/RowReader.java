package dev.steppe.state;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.EnumCodec;
import dev.steppe.codec.JobCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.NodeCodecs;
import dev.steppe.codec.PlacementCodecs;
import dev.steppe.codec.RolloutCodecs;
import dev.steppe.codec.WireReader;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.table.NodeClass;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decodes the values of records, and deduplicates equal strings across records. Owned by the image reader. Counterpart
 * of {@link RowWriter}.
 */
final class RowReader {
    private final ReferenceReader in = new ReferenceReader();
    private final LoadedJobTemplates templates = new LoadedJobTemplates();
    private final ImageGroups.Reader groups = new ImageGroups.Reader();

    /** Starts reading at {@code offset}. */
    WireReader begin(DirectBuffer source, int offset, int lengthBytes) {
        return in.begin(source, offset, lengthBytes);
    }

    NodeClass nodeClass() throws MalformedBytes {
        return new NodeClass(in.text());
    }

    /**
     * Reads a node; puts the number of its class, below {@code classCount}, into {@code nodeClass[0]}.
     *
     * @param hasDrains whether the format has the drains of nodes
     */
    NodeRow node(int classCount, int[] nodeClass, boolean hasDrains) throws MalformedBytes {
        Node node = NodeCodecs.NODE.take(in);
        NodeStatus status = EnumCodec.NODE_STATUS.take(in);
        NodeRow.Eligibility eligibility = EnumCodec.ELIGIBILITY.take(in);
        nodeClass[0] = in.place(classCount);
        NodeRow row = new NodeRow(
                node,
                status,
                in.nodeIds.size(),
                in.var(),
                in.var(),
                in.var(),
                eligibility,
                hasDrains ? NodeCodecs.DRAINS.take(in) : Drains.NONE);
        in.nodeIds.add(node.id());
        return row;
    }

    JobKey jobKey() throws MalformedBytes {
        JobKey key = BasicCodecs.JOB_KEY.take(in);
        in.jobs.add(key);
        return key;
    }

    /** @param sharesGroups whether the format has {@link ImageGroups} */
    JobVersion version(boolean sharesGroups) throws MalformedBytes {
        JobVersion row = sharesGroups ? groups.take(in) : JobCodecs.VERSION.take(in);
        Job spec = templates.shared(row.spec());
        int latest = in.jobs.size() - 1;
        if (latest >= 0 && in.jobs.get(latest).equals(spec.key())) {
            in.jobs.set(latest, spec.key()); // The rows of the job keep no key of their own.
        }
        return row.toBuilder().spec(spec).build();
    }

    /** @param hasCovered whether the format has versions that are covered by others */
    StagedSpec staged(boolean hasCovered) throws MalformedBytes {
        StagedSpec row = RolloutCodecs.STAGED.take(in);
        return hasCovered && in.flag() ? row.covering(staged(true)) : row;
    }

    Allocation allocation() throws MalformedBytes {
        return PlacementCodecs.ALLOCATION.take(in);
    }

    Evaluation evaluation() throws MalformedBytes {
        return PlacementCodecs.EVALUATION.take(in);
    }

    Deployment deployment() throws MalformedBytes {
        return RolloutCodecs.DEPLOYMENT.take(in);
    }

    /** Reads jobs and nodes as their positions in the image. */
    private static final class ReferenceReader extends WireReader {
        private final List<JobKey> jobs = new ArrayList<>();
        private final List<String> nodeIds = new ArrayList<>();

        private ReferenceReader() {
            super(new UnsafeBuffer(new byte[0]));
            shareTexts();
        }

        @Override
        public JobKey job() throws MalformedBytes {
            return jobs.get(place(jobs.size()));
        }

        @Override
        public String node() throws MalformedBytes {
            int ordinal = number();
            return ordinal == RecordKind.GONE ? text() : nodeIds.get(checked(ordinal, nodeIds.size()));
        }

        /** Reads a position in a list of {@code count}. */
        private int place(int count) throws MalformedBytes {
            return checked(number(), count);
        }

        private int checked(int place, int count) throws MalformedBytes {
            if (place < 0 || place >= count) {
                throw new MalformedBytes("place " + place + " of " + count + " before byte " + offset());
            }
            return place;
        }
    }
}
