package dev.steppe.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.StateSamples;
import dev.steppe.state.table.RowHash;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code reasons.properties} has the golden bytes by level. Release 1.1.0 has the same bytes as level 4, and the same
 * hash.
 */
final class ReasonCodecsTest {
    private static final AllocationId ID = new AllocationId(1, 2);
    private static final JobKey WEB = JobKey.of("web");

    private static final GroupFailure FAILURE = GroupFailure.of(
            "g",
            1,
            6,
            Map.of(ReasonCode.MISSING_DRIVERS.reason(), 2, ReasonCode.TEXT.with("too hot"), 1),
            Map.of(
                    ReasonCode.ROOM_RESERVED.reason(), 2,
                    ReasonCode.DEVICES_IN_USE.reason(), 1,
                    ReasonCode.QUOTA.with("q", ReasonCode.QUOTA_EXHAUSTED.with("cpu", 2, 1)), 0),
            GroupFailure.Detail.NONE);

    private static final Blockage BLOCKAGE = new Blockage(
            new TreeMap<>(), false, List.of("a higher time limit would delay a job ahead in the queue", Blockage.GATE));

    private static final Evaluation EVALUATION = StateSamples.evaluation(3, 0, WEB).toBuilder()
            .failures(List.of(FAILURE))
            .blockage(BLOCKAGE)
            .build();

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void keepsTheGoldenRows(int level) throws IOException, MalformedBytes {
        Allocation stopped = StateSamples.allocation(ID, StateSamples.job("web", 1, 10), 0, "n", 3)
                .withStatus(
                        Allocation.Status.of(
                                Allocation.DesiredStatus.STOP,
                                Allocation.ClientStatus.RUNNING,
                                Allocation.Health.UNKNOWN,
                                StopCause.DRAINED),
                        4);
        Deployment failed = new Deployment(
                7,
                WEB,
                new Deployment.Version(1, 2),
                DeploymentStatus.FAILED,
                StatusReason.UNHEALTHY,
                "an allocation is unhealthy: oom; rolling back to version 1",
                List.of(),
                null,
                3,
                4);

        comesBack("allocation", level, PlacementCodecs.ALLOCATION, stopped);
        comesBack("deployment", level, RolloutCodecs.DEPLOYMENT, failed);
        GroupFailure read = comesBack("evaluation", level, PlacementCodecs.EVALUATION, EVALUATION)
                .failures()
                .get(0);
        assertEquals(FAILURE.filteredReasons(), read.filteredReasons());
        assertEquals(FAILURE.exhaustedReasons(), read.exhaustedReasons());
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void keepsTheGoldenCommands(int level) throws IOException, MalformedBytes {
        CodedReason refusal = ReasonCode.TARGET_REFUSES.with("n", ReasonCode.MISSING_DRIVERS.reason());
        Waiting waiting = new Waiting(BLOCKAGE, "", null);

        comesBack("skip", level, new ChangeMoves(ChangeMoves.Step.SKIP, List.of(new ChangeMoves.Change(ID, refusal))));
        comesBack(
                "conclude",
                level,
                new Command.ConcludeEvaluations(
                        1,
                        List.of(new Command.ConcludeEvaluations.Conclusion(
                                9, Evaluation.Status.BLOCKED, 3, List.of(FAILURE), waiting))));
    }

    @Test
    void hashesAnEvaluationAsTheReleaseDid() throws IOException {
        assertEquals(golden("evaluation.hash"), Long.toString(RowHash.of(EVALUATION)));
    }

    @Test
    void refusesAnUnknownCodeAsUnsupported() throws IOException {
        String known = HexFormat.of().formatHex("target-refuses".getBytes(StandardCharsets.UTF_8));
        String unknown = HexFormat.of().formatHex("target-ignores".getBytes(StandardCharsets.UTF_8));
        byte[] bytes = HexFormat.of().parseHex(golden("skip.5").replace(known, unknown));

        MalformedBytes refusal = assertThrows(
                MalformedBytes.class, () -> new CommandCodec().decode(new UnsafeBuffer(bytes), 0, bytes.length));

        assertTrue(refusal.isUnsupported());
        assertTrue(refusal.getMessage().startsWith("this build knows no reason target-ignores"), refusal.getMessage());
    }

    private <T> T comesBack(String name, int level, ValueCodec<T> codec, T value) throws IOException, MalformedBytes {
        WireWriter out = new WireWriter(buffer).forLevel(level).begin(buffer, 0);
        codec.put(value, out);
        isGolden(name, level, out.offset());
        WireReader in = new WireReader(buffer).begin(buffer, 0, out.offset());
        T read = codec.take(in);
        in.end();
        assertEquals(value, read);
        return read;
    }

    private void comesBack(String name, int level, Command command) throws IOException, MalformedBytes {
        int lengthBytes = new CommandCodec().encode(command, level, buffer, 0);
        isGolden(name, level, lengthBytes);
        assertEquals(command, new CommandCodec().decode(buffer, 0, lengthBytes));
    }

    private void isGolden(String name, int level, int lengthBytes) throws IOException {
        byte[] bytes = Arrays.copyOf(buffer.byteArray(), lengthBytes);
        assertEquals(golden(name + "." + level), HexFormat.of().formatHex(bytes), name);
        String text = new String(bytes, StandardCharsets.ISO_8859_1).replace("too hot", "");
        assertFalse(level == 5 && text.matches("(?s).*[a-z]{2} [a-z]{2}.*"), () -> "a sentence is stored: " + text);
    }

    private static String golden(String name) throws IOException {
        Properties all = new Properties();
        try (InputStream in = ReasonCodecsTest.class.getResourceAsStream("reasons.properties")) {
            all.load(in);
        }
        return all.getProperty(name);
    }
}
