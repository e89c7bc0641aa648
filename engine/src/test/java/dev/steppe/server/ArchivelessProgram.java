package dev.steppe.server;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/**
 * Collects allocations in an engine without history, then tries to open an engine with history, and returns why that
 * fails; empty if it opens. Run by {@link ArchiveOffTest} in a class loader of its own.
 */
final class ArchivelessProgram implements Callable<String> {
    private final Path directory;

    ArchivelessProgram(Path directory) {
        this.directory = directory;
    }

    @Override
    public String call() throws Exception {
        JobKey key = JobKey.of("hello");
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            List<Allocation> placed = ServerFixture.placeThree(engine, key).running();
            engine.stop(key).join();
            engine.settled(key).join();
            while (!engine.view().allocations(key).isEmpty()) {
                engine.collect();
                LockSupport.parkNanos(1_000_000);
            }
            if (placed.size() != 3 || engine.findCollected(placed.get(0).id()).isPresent()) {
                return "kept by an engine that keeps nothing: " + placed;
            }
        }
        EngineConfig keeping = EngineConfig.builder()
                .directory(directory)
                .retention(Retention.DEFAULT)
                .history(new HistoryLimits(100, 0))
                .build();
        try (Engine engine = Engine.open(keeping)) {
            return engine.view().index() < 0 ? "never" : "";
        } catch (OperatingFault e) {
            return String.valueOf(e.getMessage());
        }
    }
}
