package dev.steppe.rank;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Narrows a filter to the nodes without GPUs. Work that needs no GPU tries these first, since it would use up the cores
 * and the memory without which a GPU is of no use. Owned by one search, which uses it for one filter at a time.
 */
final class NodesWithoutGpus implements NodeFilter {
    private final NodeRowCache rows;
    private @Nullable NodeFilter all;

    /** Whether the searches of a group are narrowed to these nodes, by what it has learnt in one attempt. */
    enum Narrowing {
        /** No GPU node has won a search, so none has to be excluded. */
        UNDECIDED,
        /** A GPU node has won, and another node had room. */
        ON,
        /** The other nodes are full, or the group does not spare GPU nodes, as when it has preferences. */
        OFF
    }

    NodesWithoutGpus(NodeRowCache rows) {
        this.rows = rows;
    }

    /** Narrows {@code filter} until the next call; null lets go of it. */
    NodesWithoutGpus among(@Nullable NodeFilter filter) {
        all = filter;
        return this;
    }

    private NodeFilter all() {
        return Objects.requireNonNull(all);
    }

    @Override
    public boolean admits(int ordinal, int nodeClass) {
        return !rows.hasGpus(ordinal) && all().admits(ordinal, nodeClass);
    }

    @Override
    public boolean mayAdmit(int ordinal, int nodeClass) {
        return !rows.hasGpus(ordinal) && all().mayAdmit(ordinal, nodeClass);
    }

    @Override
    public int nextClass(int nodeClass) {
        return all().nextClass(nodeClass);
    }

    @Override
    public boolean refusesGpuNodes() {
        return true;
    }

    @Override
    public int @Nullable [] onlyNodes() {
        return all().onlyNodes();
    }
}
