package dev.steppe.check;

import dev.steppe.fault.Coverage;
import dev.steppe.fault.CoverageMark;
import java.util.Arrays;
import org.agrona.collections.LongHashSet;

/**
 * Checks the rules for clients (C1 to C4) and for the state (H1, H2); other checkers have H3 to H7.
 *
 * <p>Clients append to a single list, each command with a unique id, and the state's hash after a command identifies
 * the whole list up to it. Therefore one comparison per response shows whether the response belongs to the common
 * history. A response must also be no older than {@link #floor}, the highest index reported to any client when the
 * request was sent. This technique is known from append-only registers (ScyllaDB).
 *
 * <ul>
 *   <li>C1: Commands and reads are linearizable. Tests with real servers verify this on the recorded history of all
 *       clients: {@code CampaignTest} for the log, and {@code ServerHistoryTest} for the HTTP API and its events.
 *   <li>C2: A command is applied at most once, however often a client repeats it.
 *   <li>C3: An acknowledged command is never lost, and a command reported as lost is never applied.
 *   <li>C4: If clocks drift more than configured, a read may be stale, but shows a state that existed.
 *   <li>H1: All servers have the same state after the same entry. Real servers also compare hashes, and a server that
 *       differs from the majority stops.
 *   <li>H2: A snapshot contains the state that applying the log yields.
 *   <li>H3: The state and its hash do not depend on the JVM, locale, time zone or the order of hash tables.
 *   <li>H4: The same seed gives the same simulation; every 50th seed runs twice.
 *   <li>H5: Reads by ID, job and node agree, and journals name every changed row.
 *   <li>H6: A published view never changes.
 *   <li>H7: A leader applies only its own commands early, and rolls them back only if they were replaced.
 * </ul>
 */
public final class ClientChecker {
    private static final int ENTRY_COUNT = 1 << 9;

    private final Coverage coverage;
    private final LongHashSet appliedIds = new LongHashSet();
    private final LongHashSet lostIds = new LongHashSet();
    private long[] ids = new long[ENTRY_COUNT];
    private long[] hashes = new long[ENTRY_COUNT];
    private boolean[] isKnown = new boolean[ENTRY_COUNT];
    private long toldIndex;
    private long acknowledgedCount;
    private boolean mayReadStale;

    public ClientChecker(Coverage coverage) {
        this.coverage = coverage;
    }

    /** Allows reads to return an old state: the clocks drift further than the group is configured for. */
    public void allowStaleReads() {
        mayReadStale = true;
    }

    /** The lowest index that the response to a request sent now must contain. */
    public long floor() {
        return toldIndex;
    }

    /** A member applied a command; {@code hash} is that of its state afterwards. */
    public void applied(int memberId, long index, long commandId, long hash) {
        int place = Math.toIntExact(index);
        if (place >= ids.length) {
            ids = Arrays.copyOf(ids, 2 * place);
            hashes = Arrays.copyOf(hashes, 2 * place);
            isKnown = Arrays.copyOf(isKnown, 2 * place);
        }
        if (!isKnown[place]) {
            isKnown[place] = true;
            ids[place] = commandId;
            hashes[place] = hash;
            InvariantViolated.unless(
                    appliedIds.add(commandId), "C2", "a command was applied twice: command, index", commandId, index);
            InvariantViolated.unless(
                    !lostIds.contains(commandId),
                    "C3",
                    "a command was applied that a client was told is lost: command, index",
                    commandId,
                    index);
        }
        InvariantViolated.unless(
                ids[place] == commandId && hashes[place] == hash,
                "H1",
                "a member's state differs from that of the first to come so far: member, index, command",
                memberId,
                index,
                commandId);
    }

    /** A member restored a snapshot; its state must equal the one that applying the log yields. */
    public void restored(int memberId, long index, long hash) {
        int place = Math.toIntExact(index);
        InvariantViolated.unless(
                index == 0 || (place < ids.length && isKnown[place] && hashes[place] == hash),
                "H2",
                "a snapshot's state is not that of the history: member, index",
                memberId,
                index);
        coverage.met(CoverageMark.SNAPSHOT_RESTORED);
    }

    /** A client learned that its command was applied. */
    public void acknowledged(long commandId, long index, long hash, long floor) {
        acknowledgedCount++;
        coverage.met(CoverageMark.COMMAND_ACKNOWLEDGED);
        int place = Math.toIntExact(index);
        InvariantViolated.unless(
                place < ids.length && isKnown[place] && ids[place] == commandId && hashes[place] == hash,
                "C3",
                "an acknowledged command is not in the history: command, index",
                commandId,
                index);
        InvariantViolated.unless(
                index > floor,
                "C1",
                "a command stands before one that was known when it was asked for: index, known",
                index,
                floor);
        toldIndex = Math.max(toldIndex, index);
    }

    /** A client repeated a command and learned that it had already been applied. */
    public void repeated(long commandId, long index, long floor) {
        int place = Math.toIntExact(index);
        InvariantViolated.unless(
                place < ids.length && isKnown[place] && ids[place] == commandId && index > floor,
                "C2",
                "a repeated command is not where its client is told: command, index, known when asked",
                commandId,
                index,
                floor);
        toldIndex = Math.max(toldIndex, index);
    }

    /** A client learned that its command will never be applied. */
    public void lost(long commandId) {
        coverage.met(CoverageMark.COMMAND_LOST);
        lostIds.add(commandId);
        InvariantViolated.unless(
                !appliedIds.contains(commandId),
                "C3",
                "a client is told that its command is lost, which is applied: command, last told",
                commandId,
                toldIndex);
    }

    /** A client read at a member that had applied {@code index}; {@code hash} is that of the state. */
    public void read(int memberId, long index, long hash, long floor) {
        coverage.met(CoverageMark.READ_ANSWERED);
        int place = Math.toIntExact(index);
        InvariantViolated.unless(
                index == 0 || (isKnown[place] && hashes[place] == hash),
                "C1",
                "a read saw a state that is not in the history: member, index",
                memberId,
                index);
        InvariantViolated.unless(
                index >= floor || mayReadStale,
                "C1",
                "a stale read: member, index, known when asked",
                memberId,
                index,
                floor);
        toldIndex = Math.max(toldIndex, index);
    }

    public long acknowledgedCount() {
        return acknowledgedCount;
    }
}
