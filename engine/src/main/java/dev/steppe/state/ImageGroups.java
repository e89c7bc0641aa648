package dev.steppe.state;

import dev.steppe.codec.JobCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes equal groups of an image's jobs once, so that the children of one parent take no more room in an image than on
 * the heap. A version begins with a number. If that is 0, the version has its own groups, which get the next number
 * from 1 on; otherwise it has no groups of its own, and refers to the groups of that number. Numbering begins again
 * after {@value #NUMBERS_MAX} groups, which bounds the memory of both sides. Equal states have equal bytes.
 */
final class ImageGroups {
    static final int NUMBERS_MAX = 1 << 14;

    private static final int OWN_GROUPS = 0;

    private ImageGroups() {}

    private static JobVersion withGroups(JobVersion row, List<TaskGroup> groups) {
        return row.toBuilder().spec(row.spec().withGroups(groups)).build();
    }

    /** Owned by the writer of one image. */
    static final class Writer {
        private final Map<List<TaskGroup>, Integer> numbers = new HashMap<>(); // look-up only, never iterated
        /** Saves the comparison of groups that are shared on the heap. Look-up only. */
        private final IdentityHashMap<List<TaskGroup>, Integer> repeated = new IdentityHashMap<>();

        void put(JobVersion row, WireWriter out) {
            List<TaskGroup> groups = row.spec().groups();
            Integer number = repeated.get(groups);
            if (number == null) {
                number = numbers.putIfAbsent(groups, numbers.size() + 1);
            }
            out.var(number == null ? OWN_GROUPS : number);
            JobCodecs.VERSION.put(number == null ? row : withGroups(row, List.of()), out);
            if (numbers.size() == NUMBERS_MAX) {
                numbers.clear();
                repeated.clear();
            } else if (number != null && repeated.size() < NUMBERS_MAX) {
                repeated.put(groups, number);
            }
        }
    }

    /** Owned by the reader of one image. */
    static final class Reader {
        private final List<List<TaskGroup>> numbered = new ArrayList<>();

        JobVersion take(WireReader in) throws MalformedBytes {
            int number = in.number();
            JobVersion row = JobCodecs.VERSION.take(in);
            if (number == OWN_GROUPS) {
                numbered.add(row.spec().groups());
                if (numbered.size() == NUMBERS_MAX) {
                    numbered.clear();
                }
                return row;
            }
            if (number < 0 || number > numbered.size() || !row.spec().groups().isEmpty()) {
                throw new MalformedBytes("groups " + number + " of " + numbered.size() + " before byte " + in.offset());
            }
            return withGroups(row, numbered.get(number - 1));
        }
    }
}
