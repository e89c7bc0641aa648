package dev.steppe.server;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.archive.Archive;
import dev.steppe.base.OperatingFault;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import dev.steppe.state.StateSamples;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Archives until it is killed. Arguments: {@code archive} or {@code engine}, directory. The first writes rows as fast
 * as it can and prints {@code round} now and then; the second ends jobs in an engine and prints {@code gone TERM
 * SEQUENCE} for each collected allocation.
 */
public final class ArchivingProcess {
    static final HistoryLimits HISTORY = new HistoryLimits(20_000, 0);
    static final int COUNT = 200;
    private static final int ROWS_EACH = 1_000;

    private ArchivingProcess() {}

    /** See the class comment. */
    public static void main(String[] arguments) throws Exception {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        if (arguments[0].equals("archive")) {
            archive(Path.of(arguments[1]), out);
        } else {
            run(Path.of(arguments[1]), out);
        }
    }

    private static void archive(Path folder, PrintStream out) throws OperatingFault {
        Job job = StateSamples.job("j", 1, 10);
        Archive archive = new Archive(folder, 1, HISTORY);
        archive.open();
        for (int round = 1; archive.fault() == null; round++) {
            List<Allocation> rows = new ArrayList<>();
            for (int i = 0; i < ROWS_EACH; i++) {
                rows.add(StateSamples.allocation(AllocationId.of(1, round, i), job, i, "node", round));
            }
            archive.recorder()
                    .collected(rows.stream().map(CollectedAllocation::of).toList(), round, ApplyRule.NEWEST_LEVEL);
            out.println("round " + round);
        }
        out.println("fault " + archive.fault());
    }

    private static void run(Path directory, PrintStream out) throws OperatingFault {
        long life = System.currentTimeMillis();
        try (Engine engine = Engine.open(config(directory))) {
            engine.register(Node.of("n1", "dc1", new Resources(1_000_000, 1_000_000, 1_000_000)))
                    .join();
            for (int i = 0; true; i++) {
                runOnce(engine, JobKey.of("j" + life + "-" + i))
                        .forEach(id -> out.println("gone " + id.term() + " " + id.sequence()));
            }
        }
    }

    static EngineConfig config(Path directory) {
        return EngineConfig.builder()
                .directory(directory)
                .retention(Retention.DEFAULT)
                .history(HISTORY)
                .build();
    }

    /** Runs a job, stops it, and waits until its allocations are collected. */
    static List<AllocationId> runOnce(Engine engine, JobKey key) {
        engine.submit(Job.of(key.id(), TaskGroup.of("g", COUNT, Task.of("t", "exec", 10, 10))))
                .join();
        engine.settled(key).join();
        engine.stop(key).join();
        engine.settled(key).join();
        List<AllocationId> ids =
                engine.view().allocations(key).stream().map(Allocation::id).toList();
        while (!engine.view().allocations(key).isEmpty()) {
            engine.collect();
            LockSupport.parkNanos(500_000);
        }
        return ids;
    }
}
