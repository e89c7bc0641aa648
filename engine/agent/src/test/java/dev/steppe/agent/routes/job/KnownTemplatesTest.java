package dev.steppe.agent.routes.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.jobcheck.CachedJobCheck;
import dev.steppe.client.jobcheck.JobCheck;
import dev.steppe.effort.Effort;
import dev.steppe.jobspec.JobBody;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.jobspec.JobRequestReader;
import dev.steppe.model.job.Job;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A request gets the same job, problems, warnings and findings whether or not its template is known. */
final class KnownTemplatesTest {
    private static final int REQUEST_COUNT = Effort.times(3_000);

    /** In each list, the first choice is the most frequent. Quotes are written as apostrophes. */
    private static final List<String> IDS = List.of(
            "'a'",
            "'b'",
            "'b/c'",
            "'x,y}'",
            "'q\\'uote\\\\'",
            "'\\u0041'",
            "'é'",
            "''",
            "null",
            "7",
            "'\\ud800'",
            "'a\\nb'",
            "'" + "x".repeat(129) + "'",
            "['a']",
            "[}",
            "'a' 'b'",
            "'a' /* , */",
            "");

    private static final List<String> NAMES = List.of("null", "'a'", "'Name'", "''", "'\\t'", "{}");
    private static final List<String> METAS = List.of(
            "{'item': '1'}",
            "{'item': '2', 'ID': 'z'}",
            "null",
            "{}",
            "{'': 'x'}",
            "{'a': 1}",
            "{'a': '', 'a': ''}",
            "{'a': '${attr.platform.aws.ami-id}'}",
            "{'a': 'db.service.consul'}",
            "{'a': '1',}",
            "'text'");
    private static final List<String> TASKS = List.of(
            "'Driver': 'raw_exec', 'Config': {'command': '/bin/true'}",
            "'Driver': 'raw_exec', 'Config': {'command': '/bin/true'}, 'Meta': {'ID': 'a'}, 'Unknown': 1",
            "'Driver': 'raw_exec', 'Config': {'command': 'x', 'work_dir': '${NOMAD_JOB_ID}'}",
            "'Driver': 'raw_exec', 'Config': {'command': 'x'}, 'Templates': [{'DestPath': 'local/t',"
                    + " 'EmbeddedTmpl': '{{ with nomadVar \\'nomad/jobs/a\\' }}{{ end }}'}]",
            "'Driver': 'raw_exec', 'Config': {}",
            "'Resources': {'CPU': -1}");
    private static final List<String> JOB_FIELDS = List.of(
            "'Type': 'batch'",
            "'Region': 'tokyo', 'Namespace': 'team', 'CreateIndex': 4, 'Version': 2",
            "'name': 'lower'",
            "'id': null",
            "'\\u0049D': 'escaped'",
            "'META': {'upper': ''}",
            "'Priority': 500",
            "'Stop': false // 'ID': 'c',\n");
    private static final List<String> OUTER_FIELDS = List.of(
            "",
            "'EnforceIndex': true, 'JobModifyIndex': 3,",
            "'Namespace': 'outer', 'Region': 'paris',",
            "'Submission': {'Source': 'job \\'a\\' {}', 'Format': 'hcl2'},",
            "'CheckIndexes': {'a': 1.5},",
            "'job': {'ID': 'second'},",
            "'Job': null,",
            "'Region' 'x',");

    private final long seed = System.nanoTime();
    private final Random random = new Random(seed);

    @Test
    @Tag("effort")
    void changeNoResult() throws Exception {
        JobRequestReader reader = new JobRequestReader();
        CachedJobCheck cachedCheck = new CachedJobCheck();
        JobCheck check = new JobCheck();
        Set<Object> templates = Collections.newSetFromMap(new IdentityHashMap<>());
        int sharedCount = 0;
        for (int i = 0; i < REQUEST_COUNT; i++) {
            String text = body();
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            String namespace = draw(List.of("", "of-query"));
            String context = "seed " + seed + ": " + text;
            Object result = resultOf(() -> reader.read(JobBody.of(body), namespace));
            assertEquals(resultOf(() -> JobRequest.read(body, namespace)), result, context);
            if (result instanceof JobRequest request && request.reading() instanceof JobReading.Accepted accepted) {
                Job job = accepted.job();
                assertEquals(check.findings(job), cachedCheck.findings(job), context);
                sharedCount += templates.add(job.groups()) ? 0 : 1;
            }
        }
        assertTrue(sharedCount > REQUEST_COUNT / 10, "seed " + seed + ": templates were shared " + sharedCount);
    }

    private static Object resultOf(Callable<JobRequest> reading) throws Exception {
        try {
            return reading.call();
        } catch (JobRequest.Malformed malformed) {
            return String.valueOf(malformed.getMessage());
        }
    }

    private String body() {
        List<String> fields = new ArrayList<>(List.of(
                "'ID': " + draw(IDS),
                "'Name':" + draw(NAMES),
                draw(JOB_FIELDS),
                "'TaskGroups': [{'Name': 'g', 'Tasks': [{'Name': 't', " + draw(TASKS) + "}]}]",
                "'Meta' : " + draw(METAS)));
        if (random.nextInt(8) == 0) {
            fields.remove(random.nextInt(fields.size()));
        }
        if (random.nextInt(8) == 0) {
            Collections.reverse(fields);
        }
        String body = "{" + draw(OUTER_FIELDS) + "'Job': {" + String.join(", ", fields) + "}}";
        if (random.nextInt(10) == 0) {
            int at = random.nextInt(body.length());
            body = body.substring(0, at) + "',:{}[]\\ x".charAt(random.nextInt(10)) + body.substring(at + 1);
        }
        return body.replace('\'', '"');
    }

    private String draw(List<String> choices) {
        return choices.get(random.nextInt(5) < 3 ? 0 : random.nextInt(choices.size()));
    }
}
