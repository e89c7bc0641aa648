package dev.steppe.sim.region;

import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.policy.Update;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Jobs of one region that have the settings whose rules {@link TaskChecker} checks. */
final class LocalJobs {
    /** As written in the jobs below. */
    static final long STOP_ON_CLIENT_AFTER_MS = 4_000;

    static final long KILL_TIMEOUT_MS = 1_000;
    static final long RESTART_DELAY_MS = 2_000;

    /** A service that is waited for while its node is silent, and that has no attempt to spare. */
    private static final String KEPT = """
            {"ID": "kept", "TaskGroups": [{"Name": "db", "Count": 2,
              "Disconnect": {"LostAfter": 20000000000, "Replace": false},
              "RestartPolicy": {"Attempts": 0}, COMMON,
              "Tasks": [{"Name": "db", TASK, "Env": {VERSION}}]}]}""";

    /** A service of which two instances must never run. */
    private static final String SINGLE = """
            {"ID": "single", "TaskGroups": [{"Name": "lock",
              "Disconnect": {"StopOnClientAfter": 4000000000},
              "RestartPolicy": {"Attempts": 2, "Interval": 10000000000, "Delay": 2000000000, "Mode": "delay"}, COMMON,
              "Tasks": [{"Name": "lock", TASK, "Env": {VERSION}}]}]}""";

    /** A batch job with a task of each phase. */
    private static final String PHASES = """
            {"ID": "phases", "Type": "batch", "TaskGroups": [{"Name": "work", "Count": 2,
              "RestartPolicy": {"Attempts": 1, "Delay": 2000000000, "Mode": "fail"}, COMMON,
              "Tasks": [
                {"Name": "init", TASK, "Lifecycle": {"Hook": "prestart"}, "Env": {"RUNS_MS": "700"}},
                {"Name": "proxy", TASK, "Lifecycle": {"Hook": "prestart", "Sidecar": true}},
                {"Name": "main", TASK, "Leader": true, "Env": {VERSION, "RUNS_MS": "6000"}},
                {"Name": "clean", TASK, "Lifecycle": {"Hook": "poststop"}, "Env": {"RUNS_MS": "300"}}]}]}""";

    private static final String COMMON = """
            "ReschedulePolicy": {"Unlimited": true, "Attempts": 0, "Delay": 5000000000, "DelayFunction": "constant"}""";
    private static final String TASK = """
            "Driver": "exec", "KillTimeout": 1000000000, "LogConfig": {"Disabled": true}""";

    private static final List<String> ALL = List.of(KEPT, SINGLE, PHASES);

    static final int COUNT = ALL.size();

    private LocalJobs() {}

    /** Job number {@code index}; another {@code version} needs new allocations. */
    static Job job(int index, int version) {
        String json = ALL.get(index)
                .replace("COMMON", COMMON)
                .replace("TASK", TASK)
                .replace("VERSION", "\"V\": \"" + version + "\"");
        JobReading reading = JobDocumentReader.read(json.getBytes(StandardCharsets.UTF_8));
        if (!(reading instanceof JobReading.Accepted accepted)) {
            throw new IllegalStateException("a simulated job is refused: " + reading);
        }
        Job job = accepted.job();
        return job.withGroups(List.of(job.groups().get(0).withUpdate(Update.NONE)));
    }
}
