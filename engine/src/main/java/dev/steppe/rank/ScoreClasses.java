package dev.steppe.rank;

import dev.steppe.rank.score.PreferenceTerms;
import dev.steppe.state.NodePartition;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the parts of a fleet into classes that score alike for one group, by its affinities and spreads. All values of
 * an even spread that have no allocation yet score alike, so a job of three that spreads over a thousand racks needs
 * four classes. Owned by one {@link EquivalenceSearch}.
 */
final class ScoreClasses {
    /** How many computed classes {@link ScoreClass#nextClass} passes at most; the index skips those without nodes. */
    private static final int SKIPPED_MAX = 64;

    private final PreferenceTerms preferences;
    private final NodePartition partition;
    private final @Nullable ScoreClass[] ofPart; // null for parts without nodes
    private final List<ScoreClass> all = new ArrayList<>();
    private final Map<IntBuffer, ScoreClass> byDescription = new HashMap<>(); // never iterated
    private final int[] description;
    private final BitSet moved = new BitSet();
    private @Nullable ScoreClass latest; // neighbouring parts mostly score alike
    private int filledCount;

    /** Parts that score alike. */
    final class ScoreClass {
        private final int number = all.size();
        private final int[] terms = description.clone();
        private final IntArrayList parts = new IntArrayList(); // including some that have left
        private int nodeCount;
        private int moveCount;
        private int arrivalCount;

        /** The position of the class in {@link #all}. */
        int number() {
            return number;
        }

        int nodeCount() {
            return nodeCount;
        }

        /** A stamp that changes whenever its nodes, or their terms, may change. */
        int stamp() {
            return preferences.stampOf(terms) + moveCount;
        }

        /** How often a part has joined. */
        int arrivalCount() {
            return arrivalCount;
        }

        boolean has(int ordinal) {
            return hasPart(partition.partOfNode(ordinal));
        }

        private boolean hasPart(int part) {
            return ofPart[part] == this;
        }

        /** A computed class from {@code nodeClass} on, such that no class between the two has any of its nodes. */
        int nextClass(int nodeClass) {
            int next = nodeClass;
            while (next < nodeClass + SKIPPED_MAX
                    && partition.partOfClass(next) != NodePartition.NONE
                    && !hasPart(partition.partOfClass(next))) {
                next++;
            }
            return next;
        }

        /** One of its nodes, or {@link NodeSearch#NONE}. */
        int anyNode() {
            for (int i = parts.size() - 1; i >= 0; i--) {
                if (hasPart(parts.getInt(i))) {
                    return partition.firstOf(parts.getInt(i));
                }
                parts.popInt();
            }
            return NodeSearch.NONE;
        }

        /** Offers each of its nodes, in no defined order. */
        void offerAll(EquivalentNodes to) {
            for (int i = parts.size() - 1; i >= 0; i--) {
                int part = parts.getInt(i);
                if (hasPart(part)) {
                    for (int at = partition.firstOf(part); at != NodePartition.NONE; at = partition.after(at)) {
                        to.offerIfAvailable(at);
                    }
                } else {
                    parts.fastUnorderedRemove(i);
                }
            }
        }
    }

    /** Sorts all parts into classes, which costs one evaluation of the terms for each part. */
    ScoreClasses(PreferenceTerms preferences) {
        this.preferences = preferences;
        partition = preferences.partition();
        description = preferences.newDescription();
        ofPart = new ScoreClass[partition.partCount()];
        for (int part = 0; part < ofPart.length; part++) {
            sort(part);
            filledCount += ofPart[part] == null ? 0 : 1;
        }
    }

    /** Whether the nodes differ in the targets that the preferences name. */
    boolean hasSeveralParts() {
        return filledCount > 1;
    }

    /** All classes so far, in no defined order; some may have no nodes left. Must not be modified. */
    List<ScoreClass> all() {
        return all;
    }

    /** The {@link ScoreClass#number} of the node's class. */
    int numberOf(int ordinal) {
        return Objects.requireNonNull(ofPart[partition.partOfNode(ordinal)]).number;
    }

    /** Follows a change of the group's allocations on the node; returns whether any part has moved to another class. */
    boolean change(int ordinal) {
        moved.clear();
        boolean hasMoved = sort(partition.partOfNode(ordinal));
        for (int part = 0; hasMoved && partition.targetCount() > 1 && part < ofPart.length; part++) {
            sort(part); // It may share a value with the node.
        }
        return hasMoved;
    }

    /** Whether the last {@link #change} has moved the node to another class. */
    boolean hasMoved(int ordinal) {
        return moved.get(partition.partOfNode(ordinal));
    }

    /** Puts the part into the class of its terms; returns whether its class has changed. */
    private boolean sort(int part) {
        if (partition.sizeOf(part) == 0) {
            return false;
        }
        preferences.describe(partition.firstOf(part), description);
        ScoreClass before = ofPart[part];
        if (before != null && Arrays.equals(before.terms, description)) {
            return false;
        }
        if (before != null) {
            before.nodeCount -= partition.sizeOf(part);
            before.moveCount++;
            moved.set(part);
        }
        ScoreClass now = described();
        ofPart[part] = now;
        now.parts.addInt(part);
        now.moveCount++;
        now.arrivalCount++;
        now.nodeCount += partition.sizeOf(part);
        return true;
    }

    private ScoreClass described() {
        ScoreClass found = latest;
        if (found == null || !Arrays.equals(found.terms, description)) {
            found = byDescription.get(IntBuffer.wrap(description));
        }
        if (found == null) {
            found = new ScoreClass();
            all.add(found);
            byDescription.put(IntBuffer.wrap(found.terms), found);
        }
        latest = found;
        return found;
    }
}
