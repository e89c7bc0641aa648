package dev.steppe.jobspec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs with one invalid field, and the message that rejects each. */
final class RefusedJobsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            job   | "Type": "cron" | Type is cron; write service, batch, system or sysbatch
            job   | "Stop": true | Stop is true; stop the job instead, or remove it to run the job
            job   | "Constraints": [{"LTarget": "${node.datacentre}", "RTarget": "dc1"}] | Constraints[0].LTarget is ${node.datacentre}, which no node has; write ${node.datacenter}, or another one of ${node.unique.id}, ${node.unique.name}, ${node.datacenter}, ${node.class}, ${node.pool}, ${attr.NAME} and ${meta.NAME}
            group | "Constraints": [{"LTarget": "${attr.a}", "Operand": "semver", "RTarget": "~> 1"}] | TaskGroups[0].Constraints[0].RTarget is ~> 1, which semver does not know; write it with the operator version, or bounds such as >= 1.2, < 2
            job   | "Constraints": [{"LTarget": "${attr.a}", "Operand": "~"}] | Constraints[0].Operand is ~; write =, !=, <, <=, >, >=, version, semver, regexp, set_contains, set_contains_any, is_set, is_not_set, distinct_hosts or distinct_property
            job   | "Constraints": [{"LTarget": "${attr.a}", "Operand": "regexp", "RTarget": "("}] | Constraints[0].RTarget is no pattern (missing closing )); write it as RE2 does
            job   | "Constraints": [{"LTarget": "${attr.a}", "Operand": "regexp", "RTarget": "((a{99}){99}){9}"}] | Constraints[0].RTarget repeats more than 4096 parts; use smaller numbers in braces
            job   | "Constraints": [{"LTarget": "${attr.a}", "Operand": "distinct_property", "RTarget": "x"}] | Constraints[0].RTarget is not a number of allocations; write 1 or more, or leave it out
            job   | "Affinities": [{"LTarget": "${attr.a}", "Weight": 0}] | Affinities[0].Weight is 0; it must be -100 to 100 and not 0
            job   | "Affinities": [{"LTarget": "${attr.a}", "Weight": 101}] | Affinities[0].Weight is 101; it must be -100 to 100
            job   | "Spreads": [{"Attribute": "${attr.a}", "Weight": 101}] | Spreads[0].Weight is 101; it must be 1 to 100
            job   | "Spreads": [{"Attribute": "${attr.a}", "SpreadTarget": [{"Value": "x", "Percent": 60}, {"Value": "y", "Percent": 41}]}] | Spreads[0].SpreadTarget asks for 101 per cent together; it may be at most 100
            job   | "Type": "system", "Affinities": [{"LTarget": "${attr.a}"}] | Affinities is not for jobs that run on every node; remove it
            job   | "Type": "batch", "Update": {"MaxParallel": 1} | Update is for jobs of type service and system only; remove it
            job   | "Periodic": {"Spec": "61 * * * *"} | Periodic.Spec is no cron expression: Failed to parse cron expression. Value 61 not in range [0, 59]
            job   | "Periodic": {"Spec": "@daily", "TimeZone": "Mars/Base"} | Periodic.TimeZone is Mars/Base, which the JDK of this server does not know; write one such as Europe/Amsterdam
            job   | "ParameterizedJob": {"MetaRequired": ["a"], "MetaOptional": ["a"]} | ParameterizedJob.MetaOptional has a key that is required too; keep one of them
            group | "Update": {"AutoPromote": true} | TaskGroups[0].Update.AutoPromote is true, but there are no canaries; set Canary, or remove it
            group | "Update": {"HealthCheck": "luck"} | TaskGroups[0].Update.HealthCheck is luck; write checks, task_states or manual
            group | "ReschedulePolicy": {"Delay": "1s"} | TaskGroups[0].ReschedulePolicy.Delay is 1000; it must be 5000 to 86400000000
            group | "ReschedulePolicy": {"Attempts": 1, "Unlimited": true} | TaskGroups[0].ReschedulePolicy.Attempts is 1, and Unlimited is true; remove one of them
            group | "ReschedulePolicy": {"Attempts": 1, "Interval": "1s"} | TaskGroups[0].ReschedulePolicy.Interval is 1000; it must be 15000 to 86400000000
            group | "ReschedulePolicy": {"Delay": "soon"} | TaskGroups[0].ReschedulePolicy.Delay is soon; write a time such as 30s or 1h30m
            group | "Disconnect": {"LostAfter": "1m", "StopOnClientAfter": "1m"} | TaskGroups[0].Disconnect.StopOnClientAfter cannot be combined with LostAfter; remove one of them
            group | "MaxRunDuration": "1m" | TaskGroups[0].MaxRunDuration is for jobs of type batch and sysbatch only; remove it
            group | "Count": 9, "Scaling": {"Min": 1, "Max": 5} | TaskGroups[0].Count is 9; its Scaling block allows 1 to 5
            group | "Networks": [{"ReservedPorts": [{"Label": "a"}]}] | TaskGroups[0].Networks[0].ReservedPorts[0].Value is missing; name the port, or list it among DynamicPorts
            group | "Networks": [{"ReservedPorts": [{"Label": "a", "Value": 70000}]}] | TaskGroups[0].Networks[0].ReservedPorts.Value is 70000; it must be 0 to 65535
            group | "Networks": [{"DynamicPorts": [{"Label": "a"}, {"Label": "a"}]}] | TaskGroups[0].Networks[0].DynamicPorts.Label is 'a' for the second time; labels must differ
            group | "Volumes": {"v": {"Type": "host"}} | TaskGroups[0].Volumes.v.Source is empty; name the volume
            task  | "Lifecycle": {"Sidecar": true} | TaskGroups[0].Tasks[0].Lifecycle.Sidecar is true; only a prestart or poststart task can be a sidecar
            needs | "MemoryMaxMB": 20 | TaskGroups[0].Tasks[0].Resources.MemoryMaxMB is 20; it must be at least MemoryMB, which is 300, or -1 for no limit
            needs | "MemoryMaxMB": -2 | TaskGroups[0].Tasks[0].Resources.MemoryMaxMB is -2; it must be -1 or more
            needs | "CPU": 1e999999999999 | TaskGroups[0].Tasks[0].Resources.CPU is 1e999999999999; it must be at most 2147483647
            needs | "Devices": [{"Name": "nvidia//x"}] | TaskGroups[0].Tasks[0].Resources.Devices[0].Name is no device; write type, vendor/type or vendor/type/name
            needs | "Devices": [{"Name": "gpu", "Count": 0}] | TaskGroups[0].Tasks[0].Resources.Devices[0].Count is 0; it must be 1 to 1024
            """)
    void answersWithOneMessage(String where, String field, String message) {
        String document = String.format(
                """
                {"ID": "j", %s "TaskGroups": [{"Name": "g", %s
                "Tasks": [{"Name": "t", %s "Resources": {%s "DiskMB": 0}}]}]}
                """,
                where.equals("job") ? field + "," : "",
                where.equals("group") ? field + "," : "",
                where.equals("task") ? field + "," : "",
                where.equals("needs") ? field + "," : "");
        JobReading.Refused refused = assertInstanceOf(
                JobReading.Refused.class, JobDocumentReader.read(document.getBytes(StandardCharsets.UTF_8)), document);
        assertEquals(
                List.of(message),
                refused.messages().stream()
                        .map(reason -> reason.replaceFirst(" \\(line \\d+, column \\d+\\)$", ""))
                        .toList());
    }
}
