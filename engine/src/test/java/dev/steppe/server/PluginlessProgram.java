package dev.steppe.server;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.job.JobKey;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** Submits a job of two regions and returns the refusal; run by {@link PluginOffTest} in a class loader of its own. */
final class PluginlessProgram implements Callable<String> {
    private final Path directory;

    PluginlessProgram(Path directory) {
        this.directory = directory;
    }

    @Override
    public String call() throws Exception {
        JobKey key = JobKey.of("two");
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            EngineAnswer response =
                    engine.submit(ServerFixture.twoRegionJob(key)).join();
            if (response instanceof EngineAnswer.Refused refused
                    && engine.view().job(key).isEmpty()) {
                return refused.sentence();
            }
            return "not refused: " + response;
        }
    }
}
