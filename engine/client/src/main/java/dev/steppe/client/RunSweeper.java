package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.machine.ClientMachine;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Kills and removes the runs of one driver that no allocation needs: nobody else would ever do it. Owned by the
 * client's thread, and before that by the thread that opens the client.
 */
final class RunSweeper {
    private static final System.Logger LOG = System.getLogger(RunSweeper.class.getName());
    /** How long a starting client waits for each step of a driver that uses a service. */
    private static final long START_WAIT_MS = 5_000;

    private static final long RETRY_MS = 30_000;

    private final ClientParts parts;
    private final TaskDriver driver;
    private final AllocationTable allocations;

    RunSweeper(ClientParts parts, TaskDriver driver, AllocationTable allocations) {
        this.parts = parts;
        this.driver = driver;
        this.allocations = allocations;
    }

    /** Gives the runs of earlier clients to their allocations and removes the others, before any task starts. */
    void start() {
        try {
            List<Map.Entry<String, String>> strays = strays(await(driver::handles), allocations::adopt);
            await(() -> remove(strays));
            sweepAfter(driver.sweepIntervalMs());
        } catch (DriverFault e) {
            LOG.log(Level.DEBUG, "the driver " + driver.name() + " is swept when it responds", e);
            parts.loop().execute(this::sweep);
        }
    }

    private <T> T await(ClientMachine.HostWork<T, DriverFault> step) throws DriverFault {
        if (!driver.usesService()) {
            return step.run();
        }
        FutureTask<T> call = new FutureTask<>(step::run);
        parts.machine().workersOf(driver.name()).execute(call);
        try {
            return call.get(START_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw DriverFault.passing(String.valueOf(e.getCause()));
        } catch (TimeoutException e) {
            LOG.log(Level.WARNING, "the client starts without waiting for the driver {0}", driver.name());
            throw DriverFault.passing("it is slow");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw DriverFault.passing("the client was interrupted");
        }
    }

    private void sweepAfter(long delayMs) {
        if (delayMs > 0) {
            parts.loop().after(delayMs, this::sweep);
        }
    }

    private void sweep() {
        call(driver::handles, (handles, fault) -> {
            if (handles == null) {
                sweepAfter(RETRY_MS);
                return;
            }
            List<Map.Entry<String, String>> strays = strays(handles, allocations::needs);
            call(() -> remove(strays), (done, failure) -> {
                if (failure != null) {
                    LOG.log(Level.WARNING, "tasks without an allocation may still run in " + driver.name(), failure);
                }
                sweepAfter(failure == null ? driver.sweepIntervalMs() : RETRY_MS);
            });
        });
    }

    private <T> void call(Callable<T> work, ClientParts.Outcome<T> then) {
        parts.offload(parts.machine().workersOf(driver.name()), work, then);
    }

    private static List<Map.Entry<String, String>> strays(Map<String, String> handles, Predicate<String> isNeeded) {
        return handles.entrySet().stream()
                .filter(run -> !isNeeded.test(run.getKey()))
                .toList();
    }

    private boolean remove(Collection<Map.Entry<String, String>> runs) throws DriverFault {
        for (Map.Entry<String, String> run : runs) {
            LOG.log(Level.INFO, "{0} is removed, since no allocation needs it", run.getKey());
            DriverSet.end(driver.attach(run.getValue()));
        }
        return true;
    }
}
