package dev.steppe.server;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.forecast.StartForecast;
import dev.steppe.leader.Decisions;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.planner.Planner;
import dev.steppe.queue.QueueReport;
import dev.steppe.queue.QueueView;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the forecasts of one server on the threads that request them, and caches the last forecast. It makes one at a
 * time, since each copies the live allocations. Any thread.
 */
final class Forecasts {
    /**
     * The shortest time for which a forecast is reused. While an allocation is overdue, each forecast differs from the
     * last only by the time between them.
     */
    private static final long REUSE_MIN_MS = 1_000;

    private final Supplier<Planner> planners;
    private final PluginChecks checks;
    private @Nullable CachedForecast last;

    /**
     * A cached forecast. It holds no view, which would keep old pages of the state alive. {@code claimsIndex} is -1
     * without a leader's claims.
     */
    private record CachedForecast(long index, long claimsIndex, long untilMs, StartForecast forecast) {}

    /** {@code planners} supplies a new planner with these checks for each forecast. */
    Forecasts(Supplier<Planner> planners, PluginChecks checks) {
        this.checks = checks;
        this.planners = planners;
    }

    /**
     * The forecaster for a report of {@code view} at log time {@code nowMs}; {@code leaders} is null unless this server
     * leads.
     */
    QueueReport.Forecaster of(StateView view, @Nullable QueueView leaders, long nowMs) {
        return new QueueReport.Forecaster() {
            @Override
            public long nowMs() {
                return nowMs;
            }

            @Override
            public PluginChecks checks() {
                return checks;
            }

            @Override
            public Function<JobKey, ExpectedStart> startsOf(List<JobKey> jobs, @Nullable JobKey wanted) {
                return forecast(view, leaders, nowMs, jobs, wanted)::startOf;
            }
        };
    }

    private synchronized StartForecast forecast(
            StateView view, @Nullable QueueView leaders, long nowMs, List<JobKey> jobs, @Nullable JobKey wanted) {
        long claimsIndex = leaders == null ? -1 : leaders.view().index();
        CachedForecast known = last;
        boolean isCurrent = known != null
                && known.index == view.index()
                && known.claimsIndex == claimsIndex
                && nowMs < known.untilMs;
        if (known != null && isCurrent && known.forecast.covers(wanted)) {
            return known.forecast;
        }
        StartForecast.Basis basis = new StartForecast.Basis(view, leaders, planners.get(), Decisions::of, nowMs);
        // A caller that asks about a second job of the same view is likely to ask about more.
        StartForecast forecast = StartForecast.of(basis, jobs, isCurrent ? null : wanted);
        last = new CachedForecast(
                view.index(), claimsIndex, Math.max(forecast.validUntilMs(), nowMs + REUSE_MIN_MS), forecast);
        return forecast;
    }
}
