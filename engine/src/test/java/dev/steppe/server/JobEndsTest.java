package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Progress;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listeners get a view before the server publishes it. Here another thread's call falls between the two. */
final class JobEndsTest {
    private static final JobKey WORK = JobKey.of("work");

    private final ChangeFeed changes = new ChangeFeed("local", true);
    private RegionServer server;
    private JobEnds ends;
    /** What the call in between had at its return; null before that call. */
    private Optional<Progress.Outcome> finishedAtOnce;

    @Test
    void seesAnEndThatListenersGotBeforeItWasPublished(@TempDir Path directory) throws Exception {
        EngineConfig config = EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build();
        ServerWorld world = EmbeddedEngineProvider.worldOf(config).withViews(this::onView);
        server = RegionServer.open(EmbeddedEngineProvider.serverOf(config), world);
        OpenRequests requests = new OpenRequests(config);
        ends = new JobEnds(server, requests, changes);
        try (Engine engine = new EmbeddedEngine(server, requests, world.wallClock(), changes)) {
            engine.submitAll(List.of(batch("work", 1, task()), batch("other", 1, task())));
            ServerFixture.driveUntil(engine::doWork, () -> server.view().blockedEvaluationOf(WORK) != null);
            ends.of(JobKey.of("other"), server.view()); // From now on, it follows the changes.

            engine.stop(WORK, true);
            ServerFixture.driveUntil(engine::doWork, () -> finishedAtOnce != null);

            assertEquals(Optional.of(Progress.Outcome.STOPPED), finishedAtOnce);
        }
    }

    private void onView(StateView view) {
        changes.onView(view);
        if (finishedAtOnce == null && RunOutcomes.last(view, WORK) != null) {
            changes.drive();
            finishedAtOnce = Optional.ofNullable(ends.of(WORK, server.view()).getNow(null))
                    .map(end -> end.progress().outcome());
        }
    }
}
