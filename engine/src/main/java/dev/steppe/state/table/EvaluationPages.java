package dev.steppe.state.table;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.PageCopies;
import dev.steppe.state.page.RowTable;
import dev.steppe.state.page.Rows;

/**
 * The writer of the stored evaluations: splits records into columns ({@link EvaluationRow}), and maintains the sum of
 * their hashes. A row is open while its status is not terminal. Owned by the thread of the transaction.
 */
public final class EvaluationPages {
    private final RowTable<Object> table = new RowTable<>();
    private final EvaluationRow reader = new EvaluationRow(table.rows());
    private final Cells cells = new Cells();
    private boolean hashesColumns;
    private long hashSum;
    private long sizeBytes;

    /** The current rows. Immutable once their batch has ended. */
    public Rows<Object> rows() {
        return table.rows();
    }

    /** Sum of the hashes of all rows, modulo 2^64. */
    public long hashSum() {
        return hashSum;
    }

    /** Estimated heap of all rows; see {@link RowSize}. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Cost of copies so far. */
    public PageCopies copies() {
        return table.copies();
    }

    /** The row at {@code ordinal}, which must exist; valid until the next call of this table. */
    public EvaluationRow at(int ordinal) {
        reader.seek(table.rows(), ordinal);
        return reader;
    }

    /** Chooses whether a plain row is hashed as columns, or as a record. A change costs O(rows). */
    public void hashColumns(boolean isWanted) {
        if (hashesColumns != isWanted) {
            hashesColumns = isWanted;
            hashSum = 0;
            rows().forEachOrdinal(ordinal -> hashSum += hashAt(ordinal));
        }
    }

    /**
     * Adds a row, whose id must be above all previous ones, and returns its ordinal.
     *
     * @param job the stored key of its job, so that the row keeps no copy of it
     */
    public int append(Evaluation row, JobKey job) {
        Object object = EvaluationRow.split(row, job, cells);
        hashSum += hashOf(row, object);
        sizeBytes += RowSize.ofEvaluation(object);
        return table.append(0, row.id(), object, cells, !row.status().isTerminal());
    }

    /**
     * Adds a pending evaluation of {@code job} that waits for nothing and was created by the entry in its id. Returns
     * its ordinal.
     */
    public int appendPending(long id, Job job, Evaluation.Trigger trigger) {
        EvaluationRow.splitPending(job, trigger, cells);
        sizeBytes += RowSize.ofEvaluation(job.key());
        int ordinal = table.append(0, id, job.key(), cells, true);
        hashSum += hashesColumns ? EvaluationRow.hashOf(id, job.key(), cells) : hashAt(ordinal);
        return ordinal;
    }

    /** Replaces the row at {@code ordinal}, which has the same id. */
    public void replace(int ordinal, Evaluation row) {
        hashSum -= hashAt(ordinal);
        Object object = EvaluationRow.split(row, reader.job().equals(row.job()) ? reader.job() : row.job(), cells);
        hashSum += hashOf(row, object);
        sizeBytes += RowSize.ofEvaluation(object) - reader.sizeBytes();
        table.replace(ordinal, object, cells, !row.status().isTerminal());
    }

    /**
     * Completes the row at {@code ordinal} in entry {@code index}; the row loses its failures and its blockage. It must
     * be the row that {@link #at} has returned last, and the table must not have been written since.
     */
    public void completeCurrent(int ordinal, long snapshotIndex, long index) {
        hashSum -= hashOfCurrent();
        long id = reader.id();
        JobKey job = reader.job();
        sizeBytes += RowSize.ofEvaluation(job) - reader.sizeBytes();
        reader.complete(snapshotIndex, index, cells);
        table.replace(ordinal, job, cells, false);
        hashSum += hashesColumns ? EvaluationRow.hashOf(id, job, cells) : hashAt(ordinal);
    }

    /** Removes the row at {@code ordinal}, which must exist. */
    public void remove(int ordinal) {
        hashSum -= hashAt(ordinal);
        sizeBytes -= reader.sizeBytes();
        table.remove(ordinal);
    }

    /** Ends the batch and returns the ids of the written rows that still exist, ascending, each once. */
    public long[] endBatch() {
        int[] ordinals = table.endBatch();
        long[] ids = new long[ordinals.length];
        Rows<Object> rows = rows();
        for (int i = 0; i < ids.length; i++) {
            ids[i] = rows.lowAt(ordinals[i]);
        }
        return ids;
    }

    /** The hash of the row. Also moves {@link #reader} to the row, and copies its columns to {@link #cells}. */
    private long hashAt(int ordinal) {
        at(ordinal);
        return hashOfCurrent();
    }

    private long hashOfCurrent() {
        Object object = reader.copyTo(cells);
        return hashesColumns ? EvaluationRow.hashOf(reader.id(), object, cells) : RowHash.of(reader.record());
    }

    /** The hash of the row whose columns are in {@link #cells}. */
    private long hashOf(Evaluation row, Object object) {
        return hashesColumns ? EvaluationRow.hashOf(row.id(), object, cells) : RowHash.of(row);
    }
}
