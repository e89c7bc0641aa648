package dev.steppe.raft.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leader's table of the state hashes of all members, itself included, at the last {@value #KEPT_COUNT} reported
 * marks. Owned by the consensus agent; allocates only if states or hash algorithms differ.
 */
public final class MemberStateHashes {
    private static final int KEPT_COUNT = 16;
    private static final int MEMBERS_MAX = 15;

    private final Row[] rows = new Row[KEPT_COUNT];

    /** The hashes at one mark; only the first hash of each member counts. */
    private static final class Row {
        private final int[] memberIds = new int[MEMBERS_MAX];
        private final long[] hashes = new long[MEMBERS_MAX];
        private final long[] kinds = new long[MEMBERS_MAX];
        private final boolean[] votes = new boolean[MEMBERS_MAX];
        private long index;
        private int count;

        void begin(long newIndex) {
            index = newIndex;
            count = 0;
        }

        boolean add(Report report) {
            for (int i = 0; i < count; i++) {
                if (memberIds[i] == report.memberId) {
                    return false;
                }
            }
            if (count == MEMBERS_MAX) {
                return false;
            }
            memberIds[count] = report.memberId;
            votes[count] = report.isVoter;
            kinds[count] = report.kind;
            hashes[count++] = report.hash;
            return true;
        }
    }

    /**
     * States differ at {@code index}.
     *
     * @param majorityHash hash that a majority of voters has; undefined if there is none
     * @param hasMajority false if every voter has reported and no hash has a majority: nobody knows which state is
     *     right
     * @param members members whose hash differs from the majority, ascending; without a majority, all whose hashes can
     *     be compared with each other
     */
    public record Divergence(long index, long majorityHash, boolean hasMajority, List<DivergentMember> members) {
        /** Keeps an ordered copy. */
        public Divergence {
            members = List.copyOf(members);
        }
    }

    /** One member and its hash. */
    public record DivergentMember(int memberId, long hash) {}

    /** The hash of one member at a mark. Mutable, reused by its owner. */
    public static final class Report {
        private int memberId;
        private boolean isVoter;
        private long hash;
        private long kind;

        /** Sets all fields, with 0 as the kind of the hash. */
        public Report set(int newMemberId, boolean newIsVoter, long newHash) {
            memberId = newMemberId;
            isVoter = newIsVoter;
            hash = newHash;
            kind = 0;
            return this;
        }

        /** Sets the {@link HashKind#id()}; hashes of different kinds are never compared. */
        public Report hashedAs(long newKind) {
            kind = newKind;
            return this;
        }
    }

    public MemberStateHashes() {
        for (int i = 0; i < KEPT_COUNT; i++) {
            rows[i] = new Row();
        }
    }

    /** Removes all hashes. */
    public void clear() {
        for (Row row : rows) {
            row.begin(0);
        }
    }

    /**
     * Records a member's hash at the mark {@code index} while there are {@code voterCount} voters. Hashes at older
     * marks than those kept, and repeated ones, change nothing.
     *
     * @return null if there is nothing to report; otherwise a difference. A member is reported again with each later
     *     hash for the same mark
     */
    public @Nullable Divergence take(long index, Report report, int voterCount) {
        Row row = rows[(int) (index / StateHashHistory.STRIDE_COUNT % KEPT_COUNT)];
        if (row.index < index) {
            row.begin(index);
        }
        if (row.index != index || !row.add(report)) {
            return null;
        }
        return compare(row, voterCount);
    }

    private static @Nullable Divergence compare(Row row, int voterCount) {
        if (areEqual(row)) {
            return null;
        }
        int reportedCount = 0;
        for (int i = 0; i < row.count; i++) {
            if (!row.votes[i]) {
                continue;
            }
            reportedCount++;
            if (votersWith(row, i) > voterCount / 2) {
                List<DivergentMember> differing = comparable(row, i, false);
                return differing.isEmpty() ? null : new Divergence(row.index, row.hashes[i], true, differing);
            }
        }
        return reportedCount >= voterCount ? withoutMajority(row) : null;
    }

    /** A difference between two voters whose hashes can be compared, if no majority can decide which is right. */
    private static @Nullable Divergence withoutMajority(Row row) {
        for (int i = 0; i < row.count; i++) {
            for (int j = 0; j < i; j++) {
                if (row.votes[i] && row.votes[j] && differ(row, i, j)) {
                    return new Divergence(row.index, 0, false, comparable(row, i, true));
                }
            }
        }
        return null;
    }

    private static boolean areEqual(Row row) {
        for (int i = 1; i < row.count; i++) {
            if (row.hashes[i] != row.hashes[0] || row.kinds[i] != row.kinds[0]) {
                return false;
            }
        }
        return true;
    }

    private static boolean differ(Row row, int left, int right) {
        return row.kinds[left] == row.kinds[right] && row.hashes[left] != row.hashes[right];
    }

    /**
     * Number of voters that have the same state as the member at {@code place}, as far as their hashes can be compared.
     */
    private static int votersWith(Row row, int place) {
        int count = 0;
        for (int i = 0; i < row.count; i++) {
            if (row.hashes[i] == row.hashes[place] && row.kinds[i] == row.kinds[place] && row.votes[i]) {
                count++;
            }
        }
        return count;
    }

    /**
     * Members that use the same hash algorithm as the member at {@code place} and have a different hash, or with
     * {@code orSame} any hash.
     */
    private static List<DivergentMember> comparable(Row row, int place, boolean orSame) {
        List<DivergentMember> differing = new ArrayList<>();
        for (int i = 0; i < row.count; i++) {
            if (differ(row, i, place) || (orSame && row.kinds[i] == row.kinds[place])) {
                differing.add(new DivergentMember(row.memberIds[i], row.hashes[i]));
            }
        }
        differing.sort((left, right) -> Integer.compare(left.memberId(), right.memberId()));
        return differing;
    }
}
