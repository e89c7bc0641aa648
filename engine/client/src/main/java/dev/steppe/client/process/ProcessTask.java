package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.SignalName;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.driver.TaskStats;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A task that is a group of processes. Any thread. */
final class ProcessTask implements RunningTask {
    private final Run run;
    private final RunTable runs;
    private final TaskEntry entry;
    private final ControlGroups groups;

    ProcessTask(Run run, RunTable runs, TaskEntry entry, ControlGroups groups) {
        this.run = run;
        this.runs = runs;
        this.entry = entry;
        this.groups = groups;
    }

    @Override
    public String handle() {
        return run.files().runId();
    }

    @Override
    public CompletionStage<TaskExit> exit() {
        return run.exit().minimalCompletionStage();
    }

    @Override
    public void signal(String signal) throws DriverFault {
        send(SignalName.bare(signal), false);
    }

    @Override
    public void stop(String signal) throws DriverFault {
        signal(signal);
    }

    @Override
    public void kill() throws DriverFault {
        send("KILL", true);
        if (!run.exit().isDone()) {
            SignalSender.killAll(groups, handle());
        }
    }

    private void send(String name, boolean isForGroup) throws DriverFault {
        if (run.exit().isDone()) {
            return;
        }
        try {
            Optional<ProcessIdentity> process =
                    isForGroup ? run.files().liveProcess() : run.files().mainProcess();
            if (process.isPresent()) {
                SignalSender.send(
                        name, List.of((isForGroup ? "-" : "") + process.get().pid()));
            }
        } catch (IOException e) {
            throw DriverFault.passing("SIG" + name + " could not be sent to " + handle() + ": " + e);
        }
    }

    @Override
    public TaskStats stats() throws DriverFault {
        if (run.exit().isDone()) {
            return TaskStats.NONE;
        }
        TaskStats counted = groups.stats(handle());
        if (counted != null) {
            return counted;
        }
        try {
            Optional<ProcessIdentity> process = run.files().process();
            return process.isEmpty()
                    ? TaskStats.NONE
                    : SessionStats.of(process.get().pid());
        } catch (IOException e) {
            throw DriverFault.passing("what " + handle() + " uses cannot be read: " + e);
        }
    }

    @Override
    public boolean isIsolated() throws DriverFault {
        return entry.hasOwnRoot(handle(), mainPid());
    }

    @Override
    public ExecSession exec(ExecCommand command, ExecOutput output) throws DriverFault {
        return entry.exec(handle(), mainPid(), groups.of(handle()), command, output);
    }

    private long mainPid() throws DriverFault {
        try {
            Optional<ProcessIdentity> main = run.files().mainProcess();
            if (run.exit().isDone() || main.isEmpty()) {
                throw DriverFault.passing("the task " + handle() + " does not run, so no command can run beside it");
            }
            return main.get().pid();
        } catch (IOException e) {
            throw DriverFault.passing("the main process of " + handle() + " cannot be found: " + e);
        }
    }

    @Override
    public void remove() throws DriverFault {
        kill();
        runs.forget(run.files());
    }
}
