package dev.steppe.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command.Report;
import dev.steppe.command.Command.SyncSession;
import dev.steppe.command.NodeReport.States;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStatesPacker;
import dev.steppe.model.retention.Cutoffs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes of reports at each level, and of the decisions of a leader, in {@code command/<form>.hex}. */
final class ReportFormsTest {
    static final List<Class<?>> TYPES = List.of(Report.class, SyncSession.class);

    private static final AllocationId ID = AllocationId.of(4, 12, 1);
    private static final PackedTaskStates STATES = new TaskStatesPacker().pack();
    private static final ReportItem FAILED = new ReportItem(ID, ClientStatus.FAILED, Health.UNKNOWN);
    private static final ReportItem RUNNING =
            new ReportItem(ID, ClientStatus.RUNNING, Health.HEALTHY, new History.Tasks(0, false, 61_000));

    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    static Stream<Arguments> forms() {
        NodeReport whole = node(FAILED.withMessage("exit 1").withTaskStates(STATES));
        Report plain = Report.batch(List.of(node(), new NodeReport("node-2", List.of(RUNNING))));
        SyncSession sync = new SyncSession("first", 8, node(FAILED), List.of(ID));
        NodeReport everything = node(
                RUNNING,
                ReportItem.ended(ID, Outcome.TIMED_OUT).withMessage("late").withTaskStates(STATES),
                ReportItem.ofTaskStates(ID, PackedTaskStates.NONE));
        Fields decision = Fields.NONE
                .with(DecisionFields.REPORT_VIEW_INDEX, 990L)
                .with(DecisionFields.EVALUATED, List.of(new DecisionFields.Evaluated(ID, Trigger.ALLOC_FAILURE)));
        Command.Collect collection = new Command.Collect(
                new Cutoffs(900, 800, 850, 901, 700),
                List.of(JobKey.of("shop")),
                List.of(ID, id(2)),
                List.of(90L),
                List.of(91L),
                List.of("node-1"));
        var lost = new DecisionFields.LostParts(
                "node-1", new Resources(600, 1_000, 400), List.of(1), List.of("v/gpu/m/1"));
        Fields loss = Fields.NONE.with(DecisionFields.LOST_PARTS, List.of(lost));
        return Stream.of(
                Arguments.of("ReportAllocations", 0, Report.of(node(RUNNING))),
                Arguments.of("ReportAllocations", 4, Report.of(node(RUNNING))),
                Arguments.of("ReportNodes", 1, plain),
                Arguments.of("ReportWithMessages", 3, Report.of(node(FAILED.withMessage("exit 1")))),
                Arguments.of("ReportWithStates", 4, Report.of(whole)),
                Arguments.of("ReportNodesWithStates", 4, Report.batch(List.of(whole))),
                Arguments.of("SyncSession", 4, sync),
                Arguments.of("Report-5", 5, Report.of(everything)),
                Arguments.of("Report-batch-5", 5, plain),
                Arguments.of("SyncSession-5", 5, sync),
                Arguments.of("Report-decided-5", 5, new Report(List.of(node(FAILED)), false, decision)),
                Arguments.of("RegisterNodes-5", 5, new Command.RegisterNodes(List.of(), loss)),
                Arguments.of("Collect-5", 5, collection.decidedAt(990, List.of(ID))));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void writesAndReadsTheGoldenBytesOfItsLevel(String form, int level, Command command)
            throws IOException, MalformedBytes {
        String golden;
        try (InputStream file = ReportFormsTest.class.getResourceAsStream("/command/" + form + ".hex")) {
            assertNotNull(file, form);
            golden = new String(file.readAllBytes(), StandardCharsets.US_ASCII).replace("\n", "");
        }
        assertEquals(golden, hex(command, level));
        assertEquals(command, decode(golden));
    }

    @ParameterizedTest
    @EnumSource(names = {"TIMED_OUT", "STOPPED", "LOST"})
    void anOldFormSpellsAnEndingAsANegativeStart(Outcome ending) throws MalformedBytes {
        long startMs = ending == Outcome.TIMED_OUT ? -1 : ending == Outcome.STOPPED ? -2 : -3;
        var spelled = new ReportItem(ID, ClientStatus.FAILED, Health.UNKNOWN, new History.Tasks(0, false, startMs));
        NodeReport ended = node(ReportItem.ended(ID, ending));

        assertEquals(hex(Report.of(node(spelled)), 4), hex(Report.of(ended), 4));
        assertEquals(Report.of(ended), decode(hex(Report.of(node(spelled)), 4)));
        assertEquals(Report.batch(List.of(ended)), decode(hex(Report.batch(List.of(node(spelled))), 4)));
    }

    @Test
    void joinsStatusesAndStatesOfAnAllocationAndKeepsBothOrders() throws MalformedBytes {
        ReportItem unknown = new ReportItem(id(4), ClientStatus.UNKNOWN, Health.UNKNOWN);
        NodeReport report = NodeReport.of(
                "node-1",
                List.of(running(2), running(3), unknown),
                Stream.of(1, 3, 4).map(number -> new States(id(number), STATES)).toList());

        assertEquals(
                node(
                        ReportItem.ofTaskStates(id(1), STATES),
                        running(2),
                        running(3).withTaskStates(STATES),
                        unknown,
                        ReportItem.ofTaskStates(id(4), STATES)),
                report);
        assertEquals(Report.of(report), decode(hex(Report.of(report), 4)));
    }

    @Test
    void anOldFormDropsNoTaskStatesOfAWorker() throws MalformedBytes {
        Command sync = new SyncSession("first", 8, node(FAILED.withTaskStates(STATES)), List.of());
        assertEquals(sync, decode(hex(sync, 4)));
    }

    @Test
    void aBatchIsHardlyLongerAtLevel5AndShorterWithTaskStates() {
        Report plain = Report.batch(
                IntStream.range(0, 100).mapToObj(i -> node(running(i))).toList());
        Report withStates = Report.batch(IntStream.range(0, 100)
                .mapToObj(i -> node(running(i).withTaskStates(STATES)))
                .toList());

        assertEquals(3, codec.encode(plain, 5, buffer, 0) - codec.encode(plain, 4, buffer, 0));
        assertTrue(codec.encode(withStates, 5, buffer, 0) < codec.encode(withStates, 4, buffer, 0));
    }

    private static AllocationId id(int number) {
        return AllocationId.of(4, 12, number);
    }

    private static ReportItem running(int number) {
        return new ReportItem(id(number), ClientStatus.RUNNING, Health.UNKNOWN);
    }

    private static NodeReport node(ReportItem... items) {
        return new NodeReport("node-1", List.of(items));
    }

    private String hex(Command command, int level) {
        int lengthBytes = codec.encode(command, level, buffer, 0);
        return HexFormat.of().formatHex(buffer.byteArray(), 0, lengthBytes);
    }

    private Command decode(String hex) throws MalformedBytes {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return codec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
    }
}
