package dev.steppe.metrics;

import dev.steppe.applier.PlanAnswer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/**
 * The measurements of one server since it was opened. Each recording method names the one agent that may call it; any
 * thread may read. Indexes are those of the log, without the shift of a restored state.
 */
@SuppressWarnings("EnumOrdinal") // Arrays, as they are written for each plan.
public final class ServerMeter {
    private static final Stage[] STAGES = Stage.values();

    private final NanoClock clock;
    private final DurationHistogram[] stageTimes = new DurationHistogram[STAGES.length];
    private final AtomicLong writtenBytes = new AtomicLong();
    private final IndexTimes written = new IndexTimes();
    private final IndexTimes committed = new IndexTimes();
    private final IndexTimes applied = new IndexTimes();
    private final AtomicLongArray planCounts = new AtomicLongArray(Outcome.values().length);
    private final AtomicLong placementCount = new AtomicLong();
    private final AtomicLong sweptRowCount = new AtomicLong();
    private final AtomicLong repairCount = new AtomicLong();
    private final SortedMap<String, IntSupplier> backlogs = new TreeMap<>();
    private Supplier<StateUsage> stateUsage = () -> new StateUsage(0, Long.MAX_VALUE, 0);
    private LongSupplier budgetRefusalCount = () -> 0;
    private LongSupplier budgetTrimCount = () -> 0;

    /** What became of a plan; see {@link PlanAnswer}. */
    public enum Outcome {
        COMMITTED,
        PARTIAL,
        REFUSED,
        UNKNOWN
    }

    /** Measures with {@code clock}, which all agents of the server read. */
    public ServerMeter(NanoClock clock) {
        this.clock = clock;
        for (Stage stage : STAGES) {
            stageTimes[stage.ordinal()] = new DurationHistogram();
        }
    }

    /** The clock of all its times. */
    public NanoClock clock() {
        return clock;
    }

    /** Adds a queue whose {@code depth} any thread may read. Call it before the agents run. */
    public void addBacklog(String queue, IntSupplier depth) {
        backlogs.put(queue, depth);
    }

    /** Connects the budget of the state, which any thread may read. Call it before the server runs. */
    public void addBudget(Supplier<StateUsage> usage, LongSupplier refusalCount, LongSupplier trimCount) {
        stateUsage = usage;
        budgetTrimCount = trimCount;
        budgetRefusalCount = refusalCount;
    }

    /** How much of its budget the newest committed state takes. */
    public StateUsage stateUsage() {
        return stateUsage.get();
    }

    /** How many requests and launches this server has refused for lack of room in the state. */
    public long budgetRefusalCount() {
        return budgetRefusalCount.getAsLong();
    }

    /** How many messages and task states this server has cut or dropped for lack of room in the state. */
    public long budgetTrimCount() {
        return budgetTrimCount.getAsLong();
    }

    /** Entries up to {@code lastIndex} are written. On the log agent. */
    public void onWritten(long lastIndex, int byteCount) {
        written.reached(lastIndex, clock.nanoTime());
        writtenBytes.setOpaque(writtenBytes.getPlain() + byteCount);
    }

    /** The log was forced. On the log agent. */
    public void onForced(long tookNs) {
        times(Stage.FORCE).record(tookNs);
    }

    /** This server leads, and a majority has the entries up to {@code index}. On the consensus agent. */
    public void onCommitted(long index) {
        committed.reached(index, clock.nanoTime());
    }

    /** The view with the entries up to {@code index} is about to be published. On the apply agent. */
    public void onApplied(long index) {
        applied.reached(index, clock.nanoTime());
    }

    /**
     * A plan has its response. If anything of it is committed, each stage records the time of its evaluation so far. On
     * the applier agent.
     *
     * @param indexShift by how much the index in {@code response} exceeds that of the log
     */
    public void onAnswered(StageTimer timer, PlanAnswer response, long indexShift) {
        Outcome outcome;
        if (response instanceof PlanAnswer.Committed whole) {
            outcome = Outcome.COMMITTED;
            record(timer, whole.index() - indexShift, whole.placedCount());
        } else if (response instanceof PlanAnswer.Partial part) {
            outcome = Outcome.PARTIAL;
            record(timer, part.index() - indexShift, part.placedCount());
        } else {
            outcome = response instanceof PlanAnswer.Refused ? Outcome.REFUSED : Outcome.UNKNOWN;
        }
        planCounts.setOpaque(outcome.ordinal(), planCounts.getPlain(outcome.ordinal()) + 1);
    }

    private void record(StageTimer timer, long index, int placedCount) {
        timer.endAt(Stage.APPEND, written.at(index));
        timer.endAt(Stage.QUORUM, committed.at(index));
        timer.endAt(Stage.APPLY, applied.at(index));
        for (Stage stage : STAGES) {
            if (stage != Stage.FORCE) {
                times(stage).record(timer.spentNs(stage));
            }
        }
        placementCount.setOpaque(placementCount.getPlain() + placedCount);
    }

    /** The sweep has read so many rows and nodes. On the leader agent. */
    public void onSwept(long rowCount) {
        sweptRowCount.setOpaque(sweptRowCount.getPlain() + rowCount);
    }

    /** The sweep creates an evaluation. On the leader agent. */
    public void onRepair() {
        repairCount.setOpaque(repairCount.getPlain() + 1);
    }

    /** Rows and nodes that the sweep has read. */
    public long sweptRowCount() {
        return sweptRowCount.getOpaque();
    }

    /** Evaluations that the sweep has created. */
    public long repairCount() {
        return repairCount.getOpaque();
    }

    /** The times of a stage. Every server records FORCE, and only a leader the others. */
    public DurationHistogram times(Stage stage) {
        return stageTimes[stage.ordinal()];
    }

    /** Plans with this outcome. */
    public long planCount(Outcome outcome) {
        return planCounts.getOpaque(outcome.ordinal());
    }

    /** Allocations that committed plans have placed. */
    public long placementCount() {
        return placementCount.getOpaque();
    }

    /** Bytes written to the log, with all headers. */
    public long writtenBytes() {
        return writtenBytes.getOpaque();
    }

    /** The depth of each queue, by its name. */
    public SortedMap<String, IntSupplier> backlogs() {
        return Collections.unmodifiableSortedMap(backlogs);
    }
}
