package dev.steppe.state;

import java.util.Comparator;
import java.util.List;

/**
 * The records of a state image, in their order. Any change of this list is a new version of the format.
 *
 * <pre>
 *  image   HEAD, CONFIG?, PAST?, POOL*, VOLUME*, CLASS*, NODE*,
 *          (JOB, VERSION*, STAGED?)*, ALLOCATION*, TASK_STATES*, ALLOCATION_FIELDS*, EVALUATION*, DEPLOYMENT*,
 *          KEY_VALUE*, EPOCH*, MARKS*, SHIFT?, END
 *  record  u8 kind, i32 length of the values, then the values in the encoding of {@code codec}
 * </pre>
 */
enum RecordKind {
    /**
     * Format version, index, log time, level (from format 1 on), last change of the key-value table (from format 3 on),
     * the {@link TableIndexes} (from format 5 on), and the number of records of each kind.
     */
    HEAD(0),
    /** The scheduler configuration; omitted if it was never set. */
    CONFIG(1),
    /** Log times of old entries and the highest removed allocation id; see {@code Past}. */
    PAST(2),
    POOL(3),
    VOLUME(4),
    CLASS(5),
    NODE(6),
    /** Key, number of versions, whether a version is staged, and the latest launch. */
    JOB(7),
    /** A job version. From format 5 on, it begins with a reference to {@link ImageGroups}. */
    VERSION(8),
    /** A staged version. From format 3 on, it includes the staged versions that it covers. */
    STAGED(9),
    /** An allocation. Refers to its job and node by their position in the image. */
    ALLOCATION(10),
    /** The id of an allocation, and its row in the column of task states; from format 6 on. */
    TASK_STATES(18),
    /** The id of an allocation, and its optional fields if it has any; from format 7 on. */
    ALLOCATION_FIELDS(19),
    EVALUATION(11),
    DEPLOYMENT(12),
    /** A row of the key-value table; from format 3 on. */
    KEY_VALUE(14),
    /** An epoch of the timeline; from format 4 on. */
    EPOCH(15),
    /** A run of marks of the timeline; from format 4 on. */
    MARKS(16),
    /** The {@code LogShift}, which only a state that was restored from an operator's snapshot has; from format 4 on. */
    SHIFT(17),
    END(13);

    /**
     * Newest version of the format: defined by the list above and the values of every record. Only states from level 5
     * on, whose records may end in tagged fields, are written in it, so that old builds can read all others.
     */
    static final int FORMAT_VERSION = 7;

    /** The format before tagged fields; for states with a column of task states. */
    static final int FORMAT_WITHOUT_FIELDS = 6;

    /** The format before the column of task states; for states from level 3 on. */
    static final int FORMAT_WITHOUT_TASK_STATES = 5;

    /** The format in which every version has its groups; for states with a timeline. */
    static final int FORMAT_WITHOUT_SHARED_GROUPS = 4;

    /** The format before timelines; for states whose key-value table was written to, or with a covered version. */
    static final int FORMAT_WITHOUT_TIMELINE = 3;

    /** The format before there were key-values; for states with a node that was drained. */
    static final int FORMAT_WITHOUT_KEY_VALUES = 2;

    /** The format before nodes had drains. */
    static final int FORMAT_WITHOUT_DRAINS = 1;

    /**
     * The first format, whose head has no level. States of level 0 are written in it, so that old builds can read them.
     */
    static final int FORMAT_WITHOUT_LEVEL = 0;

    /** Bytes before the values of a record. */
    static final int HEAD_BYTES = 5;

    /** Replaces the position of a node that no longer exists; the node id follows. */
    static final int GONE = -1;

    /** Longest record. Every row fits one log entry, which is far smaller. */
    static final int MAX_BYTES = 64 << 20;

    /** Number of codes, from 0. */
    static final int CODES = 20;

    private static final List<RecordKind> IN_ORDER = List.of(values());

    private static final List<RecordKind> BY_CODE =
            IN_ORDER.stream().sorted(Comparator.comparingInt(kind -> kind.code)).toList();

    /** The byte that identifies the kind. Constants are in the order of the image. */
    final int code;

    RecordKind(int code) {
        this.code = code;
    }

    /** The kind with code {@code code}, which must be known. */
    static RecordKind of(int code) {
        return BY_CODE.get(code);
    }

    static boolean isKnown(int code) {
        return code >= 0 && code < CODES;
    }

    /**
     * Whether the head of an image of format {@code version} contains the number of these records; the parts of a job
     * are counted in its JOB record.
     */
    boolean isPromised(int version) {
        return switch (this) {
            case HEAD, VERSION, STAGED, SHIFT, END -> false;
            case TASK_STATES -> version > FORMAT_WITHOUT_TASK_STATES;
            case ALLOCATION_FIELDS -> version > FORMAT_WITHOUT_FIELDS;
            case KEY_VALUE -> version > FORMAT_WITHOUT_KEY_VALUES;
            case EPOCH, MARKS -> version > FORMAT_WITHOUT_TIMELINE;
            default -> true;
        };
    }

    /** The next kind; END has none. */
    RecordKind next() {
        return IN_ORDER.get(IN_ORDER.indexOf(this) + 1);
    }
}
