package dev.steppe.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.api.ClusterMember;
import dev.steppe.api.DryRun;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.PayloadCodec;
import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskStatus;
import dev.steppe.api.TaskType;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.server.ServerConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Embedders send the values of the API through Jackson, and keep what earlier releases wrote. */
final class JsonValuesTest {
    private static final String ROOT = "dev.steppe.";

    /** Values with a part that Jackson cannot create, such as an interface. The list must not grow. */
    private static final Set<String> UNREADABLE = Set.of(
            "api.Acls$Issued",
            "api.EngineConfig",
            "api.EngineEnvironment",
            "api.Launch",
            "client.ClientConfig",
            "client.ClientSettings",
            "client.TaskLog$Chunk",
            "client.consul.ConsulConfig",
            "client.driver.DriverContext",
            "client.driver.MachineView",
            "client.driver.TaskLaunch",
            "client.vault.VaultConfig",
            "gateway.GatewayMessage$Propose",
            "gateway.GatewayMessage$WithToken",
            "model.acl.Rights",
            "raft.api.RaftStatus",
            "raft.api.RaftStatus$GroupStatus",
            "raft.quorum.Membership");

    /** One line that {@link SampleValues} printed with the jar of 715f465b. */
    private record Released(Class<?> type, ObjectMapper mapper, String json) {
        Object read() throws IOException {
            return mapper.readValue(json, type);
        }
    }

    private static Map<String, Released> released() throws IOException, ClassNotFoundException {
        Map<String, Released> all = new TreeMap<>();
        try (InputStream in = JsonValuesTest.class.getResourceAsStream("released-json-2.txt")) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                String[] parts = line.split(" ", 3);
                ObjectMapper mapper = parts[1].equals("strict") ? SampleValues.STRICT : SampleValues.LENIENT;
                all.put(parts[0], new Released(Class.forName(parts[0]), mapper, parts[2]));
            }
        }
        return all;
    }

    @Test
    void everyValueOfTheApiIsTheSameAfterWritingAndReading() throws Exception {
        SampleValues samples = new SampleValues();
        TaskType<String, String> task = TaskType.of("render", PayloadCodec.TEXT, PayloadCodec.TEXT)
                .withGpus(1)
                .withTimeLimit(Duration.ofMinutes(1));
        TaskRequest<String> request = task.request("frame").after(task.idOfKey("scene"));
        samples.add(
                task,
                request,
                request.id(),
                new TaskStatus<>(request.id(), TaskStatus.State.SUCCEEDED, 2, "", "", Opaque.of("done")));
        Set<String> failing = new TreeSet<>();
        for (Class<?> type : MarkedApiTest.apiTypes()) {
            if (SampleValues.isValue(type)
                    && samples.of(type)
                            .filter(sample -> SampleValues.survives(sample, SampleValues.LENIENT))
                            .isEmpty()) {
                failing.add(type.getName().substring(ROOT.length()));
            }
        }
        assertEquals(new TreeSet<>(UNREADABLE), failing);
    }

    /** A program that is compiled without Jackson would get a warning, and fail with {@code -Werror}. */
    @Test
    void noTypeOfTheEngineHasAnAnnotationWithAConstantOfJackson() throws Exception {
        Pattern constant = Pattern.compile("jackson/annotation/Json\\w+\\$");
        for (Class<?> type : MarkedApiTest.markedTypesOf("engine").stream()
                .flatMap(MarkedApiTest::withNested)
                .toList()) {
            try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
                assertFalse(
                        constant.matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1))
                                .find(),
                        type.getName());
            }
        }
    }

    @Test
    void readsWhatAReleaseWroteAndWritesAllOfItAgain() throws Exception {
        List<String> failing = new ArrayList<>();
        Map<String, Released> all = released();
        assertTrue(all.size() > 100, "the file is whole: " + all.size());
        for (Released old : all.values()) {
            try {
                Object value = old.read();
                JsonNode written = old.mapper().readTree(old.mapper().writeValueAsString(value));
                if (!contains(written, old.mapper().readTree(old.json()))
                        || !SampleValues.survives(value, old.mapper())) {
                    failing.add(old.type().getName() + " is now " + written);
                }
            } catch (IOException e) {
                failing.add(old.type().getName() + ": " + e.getMessage());
            }
        }
        assertEquals(List.of(), failing);
    }

    @Test
    void aLevelThatOldJsonLacksIsNotReadAsZero() throws Exception {
        Map<String, Released> all = released();
        assertEquals(-1, ((ClusterMember) all.get(ClusterMember.class.getName()).read()).level());
        assertEquals(
                ApplyRule.NEWEST_LEVEL,
                ((ServerConfig) all.get(ServerConfig.class.getName()).read()).maxLevel());
    }

    @Test
    void aCodeThatJsonLacksOrThatIsOfALaterReleaseIsUnspecified() throws Exception {
        Map<String, Released> all = released();
        Object old = all.get(EngineAnswer.Refused.class.getName()).read();
        assertEquals(RefusalCode.UNSPECIFIED, ((EngineAnswer.Refused) old).code());
        assertEquals(
                RefusalCode.UNSPECIFIED,
                ((DryRun) all.get(DryRun.class.getName()).read()).refusalCode());
        String json = SampleValues.STRICT.writeValueAsString(new EngineAnswer.Refused("no", RefusalCode.JOB_INVALID));
        assertEquals(RefusalCode.JOB_INVALID, codeIn(json));
        assertEquals(RefusalCode.UNSPECIFIED, codeIn(json.replace("JOB_INVALID", "OF_A_LATER_RELEASE")));
    }

    @Test
    void aGoalKeepsItsOwnSettings() throws IOException {
        RebalanceGoal goal = RebalanceGoal.even("cpu").toBuilder()
                .overload("cpu", 0.8, 2)
                .seed(7)
                .build();
        String json = SampleValues.STRICT.writeValueAsString(goal);
        assertEquals(
                goal.terms(),
                SampleValues.STRICT.readValue(json, RebalanceGoal.class).terms());
    }

    private static RefusalCode codeIn(String json) throws IOException {
        return SampleValues.STRICT.readValue(json, EngineAnswer.Refused.class).code();
    }

    /** Whether both are equal, apart from further fields of {@code whole}. */
    private static boolean contains(JsonNode whole, JsonNode part) {
        if (part.isObject()) {
            return part.properties().stream().allMatch(field -> contains(whole.path(field.getKey()), field.getValue()));
        } else if (!part.isArray() || whole.size() != part.size()) {
            return whole.equals(part);
        }
        for (int i = 0; i < part.size(); i++) {
            if (!contains(whole.path(i), part.get(i))) {
                return false;
            }
        }
        return true;
    }
}
