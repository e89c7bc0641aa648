package dev.steppe.agent.dev;

/** Bodies of submissions, with the fields that the nomad command sends although they are not set. */
final class ApiJobs {
    private ApiJobs() {}

    /** A service whose allocations are healthy after a moment; {@code version} is in its environment. */
    static String service(String id, int count, int version) {
        return service(id, count, version, "");
    }

    /** The same with more fields of the job, each with a comma behind it. */
    static String service(String id, int count, int version, String fields) {
        return """
                {"Submission": {"Source": "job {}", "Format": "hcl2", "VariableFlags": {}, "Variables": ""},
                 "Region": "", "Namespace": "", "SecretID": "",
                 "Job": {"Region": null, "Namespace": null, "ID": "%s", "Name": "%s", "Type": "service", %s
                  "Priority": null, "AllAtOnce": null, "Datacenters": ["*"], "NodePool": null, "Constraints": null,
                  "Payload": null, "Status": null, "Version": null, "Stop": null, "VersionTag": null,
                  "TaskGroups": [{"Name": "app", "Count": %d, "Constraints": null, "Services": null,
                   "RestartPolicy": {"Interval": null, "Attempts": 0, "Delay": null, "Mode": "fail"},
                   "Update": {"Stagger": null, "MaxParallel": 5, "HealthCheck": "task_states",
                    "MinHealthyTime": 20000000, "HealthyDeadline": 15000000000, "ProgressDeadline": 20000000000,
                    "Canary": null, "AutoRevert": true, "AutoPromote": false},
                   "Tasks": [{"Name": "main", "Driver": "raw_exec", "User": "", "Lifecycle": null,
                    "Config": {"command": "/bin/sleep", "args": ["600"]}, "Env": {"VERSION": "%d"},
                    "Resources": {"CPU": 20, "Cores": null, "MemoryMB": 16, "Networks": null, "IOPS": null},
                    "KillTimeout": 1000000000, "Leader": false, "ShutdownDelay": 0, "KillSignal": "", "Kind": ""}]}]}}
                """.formatted(id, id, fields, count, version);
    }

    /** A batch job; {@code fields} as above. */
    static String batch(String id, String fields) {
        return """
                {"Submission": {"Source": "job {}", "Format": "hcl2"},
                 "Job": {"ID": "%s", "Type": "batch", %s
                  "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "exec"}]}]}}
                """.formatted(id, fields);
    }
}
