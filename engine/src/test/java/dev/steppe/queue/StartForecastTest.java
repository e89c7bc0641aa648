package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.limited;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.QueueOrder;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What a forecast costs, and where it can be made. {@code ExpectedStartTest} compares it with what happens. */
final class StartForecastTest {
    private static final long HOUR_MS = 3_600_000;

    @AutoClose
    private final QueueWorld world = new QueueWorld();

    @Test
    void needsOnlyAViewAndTellsTheSameOfOneJobAsOfAll() {
        world.register(QueueWorld.node("n", 4));
        IntStream.range(0, 4).forEach(i -> world.run(limited(batch("j" + i, 1, 4), HOUR_MS)));
        StateView view = world.view();
        QueueReport.Forecasting forecasting = QueueReport.Forecasting.in(view);

        QueueStatus all = QueueReport.of(view, null, forecasting);

        assertTrue(all.jobs().get(2).expectedStart().time().isPresent());
        all.jobs()
                .forEach(job -> assertEquals(Optional.of(job), QueueReport.ofJob(job.job(), view, null, forecasting)));
    }

    @Test
    void looksLessFarAheadInALongQueueOnALargeFleet() {
        world.reserve(ReservationConfig.after(Duration.ZERO));
        world.register(IntStream.range(0, 5_000)
                .mapToObj(i -> QueueWorld.node("n" + i, 4))
                .toArray(Node[]::new));
        IntStream.range(0, 10).forEach(i -> world.run(limited(batch("running" + i, 500, 4), (i + 1) * HOUR_MS)));
        StateView view = world.view();
        Random random = new Random(1);
        List<QueueEntry> entries = new ArrayList<>();
        for (int i = 0; i < 10 * StartForecast.JOBS_MAX; i++) {
            Job gang = limited(batch("j", 1 << random.nextInt(12), 4), 1 + random.nextInt(100_000_000))
                    .withKey(JobKey.of("j" + i))
                    .withAllAtOnce(true);
            entries.add(new QueueEntry(gang, null, true, QueueOrder.BY_AGE, view));
        }
        StartForecast forecast = new StartForecast(view, PluginChecks.installed(), view.logTimeMs());

        forecast.play(entries, null);

        assertTrue(forecast.stepCount() < 14 * StartForecast.STEPS_PER_HALVING, () -> forecast.stepCount() + " steps");
        entries.subList(0, 10)
                .forEach(entry -> assertTrue(forecast.startOf(entry).time().isPresent(), entry.key()::toString));
        assertEquals(NoStartReasons.TOO_FAR_BACK, forecast.startOf(entries.get(StartForecast.JOBS_MAX)));
    }
}
