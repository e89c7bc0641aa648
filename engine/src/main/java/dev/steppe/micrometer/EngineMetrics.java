package dev.steppe.micrometer;

import dev.steppe.api.Engine;
import dev.steppe.api.Gauge;
import dev.steppe.base.Required;
import dev.steppe.metrics.Metered;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Binds the metrics of an engine to Micrometer. Prometheus then gets the names, kinds and labels that it gets from an
 * agent's server, so the shipped alerts and dashboard apply ({@code engine/docs/embed/embedding.md#metrics}).
 *
 * <pre>{@code
 * EngineMetrics metrics = new EngineMetrics(engine);
 * metrics.bindTo(registry);
 * }</pre>
 *
 * <p>Micrometer's names have dots: {@code steppe_raft_leader} is the gauge {@code steppe.raft.leader},
 * {@code steppe_plans_total} the function counter {@code steppe.plans}, and {@code steppe_stage_seconds} the timer
 * {@code steppe.stage}.
 *
 * <p>{@link Engine#metrics()} reads the whole state, so a daemon thread calls it periodically, and a scrape gets the
 * latest reading. Meters come and go with node pools, followers and statuses. Any thread may call the methods.
 */
public final class EngineMetrics implements MeterBinder, AutoCloseable {
    private static final System.Logger LOG = System.getLogger("dev.steppe");

    /** A third of Prometheus's common scrape interval of 15 s. */
    private static final Duration DEFAULT_PERIOD = Duration.ofSeconds(5);

    private final Engine engine;
    private final Metered server;
    private final long periodMs;
    private final List<BoundMeters> bindings = new ArrayList<>();
    private final ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor(EngineMetrics::daemon);

    /** Reads the engine every five seconds. */
    public EngineMetrics(Engine engine) {
        this(engine, DEFAULT_PERIOD);
    }

    /**
     * Reads the engine once in each period, by the platform's clock.
     *
     * @param engine as {@link Engine#open} returned it
     * @param period a millisecond or more
     */
    public EngineMetrics(Engine engine, Duration period) {
        if (!(Required.value("engine", engine) instanceof Metered metered)) {
            throw new IllegalArgumentException(
                    engine.getClass().getName() + " has no metrics: pass the engine that Engine.open returned");
        }
        periodMs = Required.value("period", period).toMillis();
        if (periodMs < 1) {
            throw new IllegalArgumentException("the period of the metrics must be at least 1 ms: " + period);
        }
        this.engine = engine;
        server = metered;
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "steppe-metrics");
        thread.setDaemon(true);
        return thread;
    }

    /**
     * Registers the meters with their present values. A registry can hold the meters of only one engine of each region.
     *
     * @throws IllegalStateException if this binder is closed
     */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        Required.value("registry", registry);
        if (reader.isShutdown()) {
            throw new IllegalStateException("these metrics are closed: bind new ones");
        }
        if (bindings.stream().anyMatch(binding -> binding.isIn(registry))) {
            return;
        }
        List<Gauge> reading = engine.metrics();
        BoundMeters binding = new BoundMeters(registry, server);
        bindings.add(binding);
        if (bindings.size() == 1) {
            var _ = reader.scheduleWithFixedDelay(this::refreshOrWarn, periodMs, periodMs, TimeUnit.MILLISECONDS);
        }
        binding.update(reading);
    }

    /** Reads the engine now, on the calling thread, as a test needs it. */
    public synchronized void refresh() {
        if (!bindings.isEmpty()) {
            List<Gauge> reading = engine.metrics();
            bindings.forEach(binding -> binding.update(reading));
        }
    }

    /** Logs an exception, which would otherwise silently end the periodic readings. */
    private void refreshOrWarn() {
        try {
            refresh();
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "the metrics of the engine could not be read, and keep their last values", e);
        }
    }

    /** Removes the meters and ends the thread. The engine stays open. */
    @Override
    public synchronized void close() {
        reader.shutdown();
        bindings.forEach(BoundMeters::remove);
        bindings.clear();
    }
}
