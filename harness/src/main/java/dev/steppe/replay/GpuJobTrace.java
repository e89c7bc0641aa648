package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.JobRules;
import dev.steppe.runtime.HeapRoom;
import dev.steppe.text.table.Column;
import dev.steppe.text.table.TableOptions;
import dev.steppe.text.table.TableReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The jobs to play from the trace of a GPU cluster, and their fleet ({@code engine/docs/measure/replay.md}).
 *
 * @param jobs at least one, in the order of their submission
 * @param tooWideCount selected rows that are left out, because the fleet or a gang cannot have so many nodes
 */
public record GpuJobTrace(Fleet fleet, List<GpuJob> jobs, int tooWideCount) {
    /** Enough heap for a job while it is read and waits in the engine, whose state may take a third of the heap. */
    static final long JOB_AMPLE_BYTES = 10_000;

    private static final int MINUTE_S = 60;
    private static final long MINUTES_MAX = 50L * 365 * 24 * 60;
    private static final long RUN_MINUTES_MAX = 365 * 24 * 60;
    private static final int GPUS_MAX = 1_000_000;

    private static final Column TENANT = Column.text("tenant").orNone();
    private static final Column GPUS = Column.number("gpus");
    private static final Column SUBMIT = Column.number("submit_minute");
    private static final Column RUN = Column.number("run_minutes");

    /** Takes a copy of the jobs. */
    public GpuJobTrace {
        jobs = List.copyOf(jobs);
    }

    /** Equal nodes, of which each {@code nodesPerRack} in a row share a rack. */
    public record Fleet(int nodeCount, int gpusPerNode, int nodesPerRack) {}

    /**
     * A job that takes a part of one node, or whole nodes all at once.
     *
     * @param row of the table, from 1
     * @param tenant empty if the table names none
     * @param gpusEach on each of its nodes
     */
    public record GpuJob(long row, String tenant, long submitS, long runS, int nodeCount, int gpusEach) {
        /** The number of GPUs on all nodes of the job together. */
        public int gpuCount() {
            return nodeCount * gpusEach;
        }

        private GpuJob delayedBy(long delayS) {
            return new GpuJob(row, tenant, submitS + delayS, runS, nodeCount, gpusEach);
        }
    }

    /** Row {@code first}, from 1, and each {@code every}th row after it. */
    public record Selection(int first, int every) {
        boolean contains(long row) {
            return row >= first && (row - first) % every == 0;
        }
    }

    /** Reads the whole file. Refuses a bad row with its line, and a selection without jobs or beyond the heap. */
    public static GpuJobTrace read(Path file, Fleet fleet, Selection selection, TableOptions options)
            throws OperatingFault, IOException {
        List<GpuJob> jobs = new ArrayList<>();
        int tooWideCount = 0;
        long rowCount = 0;
        try (TableReader rows = TableReader.open(file, List.of(TENANT, GPUS, SUBMIT, RUN), options)) {
            while (rows.next()) {
                GpuJob job = jobOf(rows, ++rowCount, fleet);
                boolean isSelected = selection.contains(rowCount);
                if (isSelected && job.nodeCount() > Math.min(fleet.nodeCount(), JobRules.ALL_AT_ONCE_MAX)) {
                    tooWideCount++;
                } else if (isSelected) {
                    jobs.add(job);
                }
                if (rowCount % ReplayHeap.ROWS_PER_CHECK == 0) {
                    HeapRoom.require(0);
                }
            }
        } catch (HeapRoom.Lacking | OutOfMemoryError lack) {
            int jobCount = jobs.size();
            jobs.clear();
            throw tooLarge("more than " + jobCount, jobCount, fleet);
        }
        if (jobs.isEmpty()) {
            throw new OperatingFault(
                    tooWideCount > 0
                            ? "every selected job of " + file + " needs more nodes than the fleet or a gang may have:"
                                    + " raise --nodes or --gpus-per-node"
                            : file + " has " + rowCount + " rows, and none is selected: add rows, or lower --first");
        }
        jobs.sort(Comparator.comparingLong(GpuJob::submitS));
        spreadOverMinutes(jobs);
        return new GpuJobTrace(fleet, jobs, tooWideCount);
    }

    /** No real jobs arrive in the same instant. Three jobs of one minute come at its seconds 0, 20 and 40. */
    private static void spreadOverMinutes(List<GpuJob> jobs) {
        for (int first = 0, end = 0; first < jobs.size(); first = end) {
            while (end < jobs.size()
                    && jobs.get(end).submitS() == jobs.get(first).submitS()) {
                end++;
            }
            for (int i = first + 1; i < end; i++) {
                jobs.set(i, jobs.get(i).delayedBy((long) MINUTE_S * (i - first) / (end - first)));
            }
        }
    }

    private static GpuJob jobOf(TableReader row, long number, Fleet fleet) throws OperatingFault {
        int gpuCount = (int) row.whole(GPUS, 1, GPUS_MAX);
        return new GpuJob(
                number,
                row.text(TENANT),
                MINUTE_S * row.whole(SUBMIT, 0, MINUTES_MAX),
                MINUTE_S * Math.max(1, row.whole(RUN, 0, RUN_MINUTES_MAX)),
                (gpuCount + fleet.gpusPerNode() - 1) / fleet.gpusPerNode(),
                Math.min(gpuCount, fleet.gpusPerNode()));
    }

    static OperatingFault tooLarge(String countText, int jobCount, Fleet fleet) {
        return ReplayHeap.refusal(
                countText + " jobs", fleet.nodeCount(), JOB_AMPLE_BYTES * jobCount, "raise --every, or lower --nodes");
    }
}
