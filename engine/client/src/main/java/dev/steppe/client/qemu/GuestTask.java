package dev.steppe.client.qemu;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.driver.TaskStats;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;

/**
 * A virtual machine. Any thread.
 *
 * @param emulator its process
 * @param monitorLink a link in the driver's directory to the socket of its monitor; exists if it shuts down gracefully
 */
record GuestTask(RunningTask emulator, Path monitorLink) implements RunningTask {
    private static final System.Logger LOG = System.getLogger(GuestTask.class.getName());

    @Override
    public String handle() {
        return emulator.handle();
    }

    @Override
    public CompletionStage<TaskExit> exit() {
        return emulator.exit();
    }

    @Override
    public void signal(String signal) throws DriverFault {
        emulator.signal(signal);
    }

    @Override
    public void stop(String signal) throws DriverFault {
        if (Files.exists(monitorLink, LinkOption.NOFOLLOW_LINKS)
                && !exit().toCompletableFuture().isDone()) {
            try {
                Monitor.powerDown(Files.readSymbolicLink(monitorLink));
                return;
            } catch (IOException e) {
                LOG.log(Level.WARNING, "{0} is stopped by {1}, since its monitor failed: {2}", handle(), signal, e);
            }
        }
        emulator.stop(signal);
    }

    @Override
    public void kill() throws DriverFault {
        emulator.kill();
    }

    @Override
    public TaskStats stats() throws DriverFault {
        return emulator.stats();
    }

    @Override
    public boolean isIsolated() throws DriverFault {
        return emulator.isIsolated();
    }

    @Override
    public ExecSession exec(ExecCommand command, ExecOutput output) throws DriverFault {
        throw DriverFault.lasting("the driver qemu cannot run commands in a guest; log in over the network");
    }

    @Override
    public void remove() throws DriverFault {
        try {
            Files.deleteIfExists(monitorLink);
        } catch (IOException e) {
            throw DriverFault.passing(monitorLink + " cannot be deleted: " + e);
        }
        emulator.remove();
    }
}
