package dev.steppe.raft.node;

import dev.steppe.raft.api.SkippedEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands that an operator has this member skip, and the commands that were skipped in the present state. The
 * latter are part of the state: members that skipped different commands have different hashes. Owned by the apply
 * agent.
 */
final class SkippedCommands {
    private final List<SkippedEntry> wanted;
    private final List<SkippedEntry> skipped = new ArrayList<>();
    private int wantedOrdinal;
    private long wantedIndex;
    private long hash;

    /** Will skip the commands in {@code wanted}, ascending. */
    SkippedCommands(List<SkippedEntry> wanted) {
        this.wanted = List.copyOf(wanted);
        wantedIndex = wanted.isEmpty() ? Long.MAX_VALUE : wanted.get(0).index();
    }

    /**
     * Whether the command at {@code index}, higher than in all calls before, must be skipped; if so, records it as
     * skipped.
     */
    boolean takes(long index, long term) {
        if (index < wantedIndex) {
            return false;
        }
        while (wantedIndex < index) {
            moveOn();
        }
        // An entry of another term has replaced the unwanted one, which was never committed.
        boolean isSkipped = wantedIndex == index && wanted.get(wantedOrdinal).term() == term;
        if (isSkipped) {
            add(wanted.get(wantedOrdinal));
        }
        return isSkipped;
    }

    /** False if {@link #takes} is sure to return false for {@code index}. */
    boolean mayTake(long index) {
        return index >= wantedIndex;
    }

    /** Whether the command at {@code index} was skipped. */
    boolean has(long index) {
        for (int i = 0; i < skipped.size(); i++) {
            if (skipped.get(i).index() == index) {
                return true;
            }
        }
        return false;
    }

    /** All skipped commands, ascending. */
    List<SkippedEntry> all() {
        return List.copyOf(skipped);
    }

    boolean isEmpty() {
        return skipped.isEmpty();
    }

    /** Hash of the skipped commands; 0 if there are none. */
    long stateHash() {
        return hash;
    }

    /** The state was replaced by one in which {@code entries} were skipped. */
    void restore(List<SkippedEntry> entries) {
        skipped.clear();
        hash = 0;
        entries.forEach(this::add);
    }

    private void add(SkippedEntry entry) {
        skipped.add(entry);
        hash = (hash ^ entry.index()) * 0x9E3779B97F4A7C15L;
        hash = (hash ^ hash >>> 32 ^ entry.term()) * 0xD6E8FEB86659FD93L;
    }

    private void moveOn() {
        wantedOrdinal++;
        wantedIndex = wantedOrdinal < wanted.size() ? wanted.get(wantedOrdinal).index() : Long.MAX_VALUE;
    }
}
