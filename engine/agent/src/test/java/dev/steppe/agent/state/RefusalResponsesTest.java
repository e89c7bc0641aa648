package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class RefusalResponsesTest {
    private static final AllocationId ALLOCATION = new AllocationId(1, 7);
    private static final long ENGINE_ID = 987_654_321_000L;
    private static final String ENGINE_NODE = "rack-1";

    private final PublicIds ids = new PublicIds("global");

    private static Object argument(String parameter) {
        return switch (parameter) {
            case "allocation" -> ALLOCATION;
            case "deployment", "evaluation" -> ENGINE_ID;
            case "node" -> ENGINE_NODE;
            case "job" -> JobKey.of("web");
            default -> 3;
        };
    }

    @ParameterizedTest
    @EnumSource(RefusalCode.class)
    void everyCodeHasAResponseWithoutIdsOfTheEngine(RefusalCode code) {
        Refusal refusal = Refusal.of(
                code,
                code.parameters().stream().map(RefusalResponsesTest::argument).toArray());
        for (Operation operation : Operation.values()) {
            String text = RefusalResponses.of(refusal, operation, ids, "global").message();
            for (Object hidden : new Object[] {ALLOCATION, ENGINE_ID, ENGINE_NODE, "{"}) {
                assertFalse(text.contains(hidden.toString()), text);
            }
        }
    }

    /** The route responds to this kind with success. */
    @Test
    void theStopOfAFinishedTaskHasAKindOfItsOwn() {
        JobKey task = JobKey.of("task/greet/1");
        Operation stop = Operation.of(new GatewayMessage.Propose(1, new Command.StopJob(task)));
        RequestRefused refused = RefusalResponses.of(Refusal.of(RefusalCode.TASK_FINISHED, task), stop, ids, "global");
        assertEquals(RequestRefused.Kind.TASK_FINISHED, refused.kind());
    }

    @Test
    void anAbsentJobThatIsHeldOrResumedIsNoFaultOfTheServer() {
        Refusal refusal = Refusal.of(RefusalCode.JOB_NOT_FOUND, JobKey.of("web"));
        Operation hold = Operation.of(new GatewayMessage.Propose(1, new Command.HoldJob(JobKey.of("web"), true)));
        assertEquals(404, RefusalResponses.of(refusal, hold, ids, "global").status());
    }

    @ParameterizedTest
    @CsvSource({"DISK_FULL, 507", "LOG_STALLED, 503"})
    void aLogWithoutProgressHasTheSameStatusInEveryOperation(RefusalCode code, int status) {
        for (Operation operation : Operation.values()) {
            assertEquals(
                    status,
                    RefusalResponses.of(Refusal.of(code, 1), operation, ids, "global")
                            .status(),
                    operation.name());
        }
    }

    @Test
    void leavesWordsOfUsersAlone() {
        Refusal refusal = Refusal.of(RefusalCode.VOLUME_IN_USE, "deployment 7 {node}", ALLOCATION);
        assertEquals(
                "volume deployment 7 {node} is used by allocation " + ids.text(ALLOCATION) + "; stop its job first",
                refusal.message(ids));
    }
}
