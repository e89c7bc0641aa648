package dev.steppe.jobspec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.jobspec.GroupSettings.Restart;
import dev.steppe.model.job.Job;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What clients read of the fields that the scheduler does not interpret. */
final class GroupSettingsReaderTest {
    private static GroupSettings read(String type, String group, String task, List<String> problems) {
        String document = "{'ID': 'a', 'Type': '" + type + "', 'TaskGroups': [{'Name': 'g'" + group
                + ", 'Tasks': [{'Name': 't', 'Driver': 'exec'" + task + "}]}]}";
        JobReading reading = JobDocumentReader.read(document.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        Job job = assertInstanceOf(JobReading.Accepted.class, reading, reading.toString())
                .job();
        return GroupSettingsReader.read(job.type(), job.groups().get(0), problems);
    }

    @Test
    void theDefaultsDependOnTheType() {
        List<String> problems = new ArrayList<>();
        GroupSettings.Task service = read("service", "", "", problems).tasks().get("t");
        assertEquals(new Restart(2, 1_800_000, 15_000, false), service.restart());
        assertEquals(100 << 20, service.logs().maxBytes());
        GroupSettings.Task batch = read("batch", "", "", problems).tasks().get("t");
        assertEquals(new Restart(3, 86_400_000, 15_000, false), batch.restart());
        assertEquals(List.of(), problems);
    }

    @Test
    void policiesOfTheTaskComeFirst() {
        List<String> problems = new ArrayList<>();
        // RenderTemplates and Disabled are stored apart from the other fields of their objects.
        String group = ", 'RestartPolicy': {'Attempts': 7, 'Delay': 1000000000, 'Mode': 'delay'}";
        String task = ", 'RestartPolicy': {'Attempts': 1, 'RenderTemplates': true}"
                + ", 'LogConfig': {'MaxFiles': 2, 'Disabled': true}, 'KillSignal': 'SIGINT'"
                + ", 'Config': {'n': 1, 'list': ['a', true], 'map': {'b': null}}";
        GroupSettings.Task read = read("service", group, task, problems).tasks().get("t");
        assertEquals(new Restart(1, 1_800_000, 1_000, true), read.restart());
        assertEquals(0, read.logs().maxBytes());
        assertEquals("SIGINT", read.killSignal());
        assertEquals(Map.of("n", BigDecimal.ONE, "list", List.of("a", true), "map", Map.of()), read.config());
        assertEquals(List.of(), problems);
    }

    @Test
    void whatClientsDoNotHaveIsAProblem() {
        List<String> problems = new ArrayList<>();
        String services = ", 'Services': [{'Name': 's', 'Connect': {'Native': true},"
                + " 'Checks': [{'Type': 'udp'}, {'Type': 'http', 'Interval': 'soon'}]}]";
        read(
                "service",
                services,
                ", 'Secrets': [{'Name': 'a'}], 'Identities': [{'Name': 'i', 'File': true}]",
                problems);
        assertEquals(
                List.of(
                        "Services[0].Connect needs Consul Connect, which clients do not have; remove it, and give the service a port of the group",
                        "Services[0].Checks[0].Type is udp; clients know tcp, http, grpc and script",
                        "Services[0].Checks[1].Interval is soon; write a time such as 30s or 1h30m",
                        "task t: Secrets needs secret providers, which clients do not have; remove it"),
                problems);
    }

    /** Nomad's command sends every field, also those that the job file does not have. */
    @Test
    void emptyFieldsCountAsMissing() {
        List<String> problems = new ArrayList<>();
        String services = ", 'Services': [{'Name': 's', 'TaskName': 't', 'OnUpdate': 'ignore_warnings',"
                + " 'CheckRestart': {'Limit': 3, 'Grace': 5000000000},"
                + " 'Checks': [{'Name': '', 'Type': 'http', 'Protocol': '', 'Method': '', 'Path': '', 'TaskName': '',"
                + " 'OnUpdate': '', 'CheckRestart': {'Limit': 1}}]}]";
        String task = ", 'Templates': [{'DestPath': 'x', 'Perms': '', 'LeftDelim': '', 'RightDelim': ''}],"
                + " 'Artifacts': [{'GetterMode': '', 'RelativeDest': ''}], 'LogConfig': {'MaxFiles': 0},"
                + " 'VolumeMounts': [{'Volume': 'v', 'Destination': '/v', 'PropagationMode': ''}]";
        GroupSettings read = read("service", services, task, problems);
        GroupSettings.Check check = read.services().get(0).checks().get(0);
        assertEquals(new GroupSettings.Request("http", "GET", "/", new TreeMap<>(), "", false), check.request());
        assertEquals("service: \"s\" check", check.name());
        assertEquals("t", check.task());
        assertEquals(GroupSettings.Effect.IGNORE_WARNINGS, check.effect());
        assertEquals(new GroupSettings.CheckRestart(1, 5_000, false), check.restart());
        GroupSettings.Task own = read.tasks().get("t");
        var change = new GroupSettings.Change("restart", "", List.of(""), 5_000, false, 5_000);
        assertEquals(
                new GroupSettings.Template(
                        "",
                        "",
                        "x",
                        "0644",
                        -1,
                        -1,
                        "{{",
                        "}}",
                        false,
                        false,
                        false,
                        change,
                        GroupSettings.Settling.NONE),
                own.templates().get(0));
        assertEquals(
                "any local/",
                own.artifacts().get(0).mode() + " " + own.artifacts().get(0).destination());
        assertEquals(100 << 20, own.logs().maxBytes());
        assertEquals(List.of(new GroupSettings.Mount("v", "/v", false, "private", "")), own.mounts());
        assertEquals(List.of(), problems);
    }
}
