package dev.steppe.jobspec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.jobspec.JobRequest.Malformed;
import dev.steppe.model.job.Job;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JobRequestTest {
    private static final String SHORT = """
            {"Job": {"ID": "j", "TaskGroups": [{"Name": "g", "RestartPolicy": {"Mode": "fail"},
              "Tasks": [{"Name": "t", "Driver": "exec", "Config": {"a": 1}}]}]}}
            """;
    private static final String LONG = """
            {"EnforceIndex": true, "JobModifyIndex": 7, "Region": "", "Namespace": "",
             "Job": {"ID": "j", "Region": "tokyo", "Namespace": null, "VaultNamespace": "", "Payload": null, "UI": {},
              "TaskGroups": [{"Name": "g", "Services": [], "ShutdownDelay": 0,
               "RestartPolicy": {"Mode": "fail", "Interval": null},
               "Tasks": [{"Name": "t", "Driver": "exec", "User": "", "Config": {"a": 1}, "Templates": null,
                "Resources": {"IOPS": 0, "NUMA": null}}]}]}}
            """;

    private static JobRequest read(String body, String namespace) throws Malformed {
        return JobRequest.read(body.getBytes(StandardCharsets.UTF_8), namespace);
    }

    private static Job job(JobRequest request) {
        return assertInstanceOf(JobReading.Accepted.class, request.reading()).job();
    }

    @Test
    void makesTheSameJobOfFieldsThatSayNothing() throws Malformed {
        JobRequest request = read(LONG, "");
        assertEquals(job(read(SHORT, "")), job(request));
        assertEquals("tokyo", request.region());
        assertEquals(7, request.checkIndex());
        assertEquals(-1, read(SHORT, "").checkIndex());
    }

    @Test
    void prefersTheNamespaceOfTheRequest() throws Malformed {
        assertEquals("default", job(read(SHORT, "")).key().namespace());
        assertEquals("team", job(read(LONG, "team")).key().namespace());
    }

    @Test
    void refusesABodyWithoutAJob() {
        for (String body : List.of("{}", "[]", "{\"Job\": null}", "{\"Job\": 3}")) {
            Malformed refusal = assertThrows(Malformed.class, () -> read(body, ""));
            assertEquals("Job must be specified", refusal.getMessage(), body);
        }
        assertThrows(Malformed.class, () -> read("not json", ""));
    }

    @Test
    void namesProblemsWithoutPlacesInTheBody() throws Malformed {
        List<String> problems =
                read("{\"Job\": {\"ID\": \"j\", \"Priority\": \"high\"}}", "").problems();
        assertEquals("Priority is \"high\"; it must be a whole number", problems.get(0));
    }
}
