package dev.steppe.agent.routes.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.client.DriverPolicies;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A job that was accepted with a field that clients refuse can still be submitted. */
final class StoredErrorsTest {
    private static final String REFUSED = "\"Secrets\": [{\"Name\": \"a\"}]";
    private static final String PLAIN = "\"Secrets\": null";

    private static JobReading.Accepted job(String firstTask, String secondTask) throws Exception {
        String body = """
                {"Job": {"ID": "j", "TaskGroups": [
                  {"Name": "a", "Tasks": [{"Name": "t", "Driver": "exec", "Config": {"command": "/bin/true"}, %s}]},
                  {"Name": "b", "Tasks": [{"Name": "t", "Driver": "exec", "Config": {"command": "/bin/true"}, %s}]}]}}
                """.formatted(firstTask, secondTask);
        return (JobReading.Accepted) JobRequest.read(body.getBytes(UTF_8), "").reading();
    }

    private static List<String> groups(List<String> messages) {
        return messages.stream()
                .map(message -> message.substring(0, message.indexOf(',')))
                .toList();
    }

    @Test
    void warnsOfAnErrorThatTheStoredVersionHasAndRefusesANewOne() throws Exception {
        JobVerdict verdict = JobVerdict.of(
                job(REFUSED, REFUSED),
                job(REFUSED, PLAIN).job(),
                DriverPolicies.UNKNOWN,
                () -> new FleetTraits(0, false, false));
        assertEquals(List.of("group \"a\""), groups(verdict.warnings()));
        assertEquals(List.of("group \"b\""), groups(verdict.errors()));
    }
}
