package dev.steppe.agent.variable;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.VariableReader.Asked;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.JobAcl;
import dev.steppe.model.acl.TemplateRights;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a client of an earlier release gets, which reads for the whole group. */
final class TaskVariableReaderTest {
    private static final String TASK = """
            {"Name": "%s", "Driver": "exec", "Config": {"command": "true"},
             "Templates": [{"DestPath": "local/out", "EmbeddedTmpl": "{{ nomadVar %s }}"}]}""";

    @TempDir
    private Path directory;

    /** Task {@code a} names the variable; task {@code b} has {@code argumentOfB}. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            true,  read, '',   `other`,      true
            true,  '',   read, `other`,      false
            true,  read, '',   `db`,         false
            true,  read, read, `db`,         true
            true,  read, '',   (print `db`), true
            true,  read, deny, (print `db`), false
            true,  read, deny, `other`,      true
            false, '',   '',   `db`,         true
            false, '',   deny, `db`,         false
            """)
    void sendsAVariableOnlyIfNoTaskThatWantsItIsRefused(
            boolean isStrict, String ofA, String ofB, String argumentOfB, boolean isSent) throws Exception {
        String document = "{\"ID\": \"j\", \"TaskGroups\": [{\"Name\": \"g\", \"Tasks\": [%s, %s]}]}"
                .formatted(TASK.formatted("a", "`db`"), TASK.formatted("b", argumentOfB));
        Job job = ((JobReading.Accepted) JobDocumentReader.read(document.getBytes(StandardCharsets.UTF_8))).job();
        VariableKeys keys = VariableKeys.shared(Files.writeString(
                Files.createTempFile(directory, "variables", ".key"),
                Base64.getEncoder().encodeToString(new byte[32])));
        String key = new VariablePath("default", "db").key();
        KeyValue row = new KeyValue(
                key,
                Opaque.of(new VariableCipher(keys).encrypt(key, new VariableCipher.Times(1, 1), new byte[1])),
                1,
                1);
        List<AclPolicy> policies = new ArrayList<>(attached("a", ofA));
        policies.addAll(attached("b", ofB));

        CompletableFuture<Answer> response = new CompletableFuture<>();
        new TaskVariableReader(keys)
                .read(
                        new Asked(
                                1,
                                job.key(),
                                job.groups().get(0),
                                wanted -> wanted.equals(key) ? row : null,
                                List.of("db"),
                                "",
                                new TemplateRights(true, isStrict, policies)),
                        response::complete);

        assertEquals(
                isSent ? 1 : 0,
                ((GatewayMessage.Variables) response.get()).variables().size());
    }

    private static List<AclPolicy> attached(String task, String capability) {
        if (capability.isEmpty()) {
            return List.of();
        }
        AclRule rule = new AclRule(Scope.VARIABLES, "default", "db", "", List.of(capability));
        return List.of(new AclPolicy(task, "", "", List.of(rule), new JobAcl("default", "j", "g", task)));
    }
}
