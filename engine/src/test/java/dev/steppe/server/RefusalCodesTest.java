package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.api.DryRun;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.NotAcceptedException;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Programs tell refusals apart by their codes, wherever they arise. */
final class RefusalCodesTest {
    private final ManualEngine manual = new ManualEngine();
    private final Engine engine = manual.engine;

    @AfterEach
    void close() {
        manual.close();
    }

    private RefusalCode code(CompletableFuture<EngineAnswer> request) {
        return assertInstanceOf(EngineAnswer.Refused.class, manual.done(request))
                .code();
    }

    @Test
    void refusalsOfTheEntranceTheLeaderAndApplyHaveCodes() {
        Job job = batch("job", 1, task());
        assertEquals(RefusalCode.INDEX_NEGATIVE, code(engine.submit(job, -2)));
        assertEquals(RefusalCode.JOB_INVALID, code(engine.submit(batch("job", -1, task()))));
        assertEquals(RefusalCode.JOB_INDEX_CONFLICT, code(engine.submit(job, 7)));
        assertEquals(RefusalCode.JOB_NOT_FOUND, code(engine.promote(JobKey.of("none"))));
        assertEquals(RefusalCode.PERMISSION_DENIED, code(engine.withToken("").submit(job)));
        assertEquals(RefusalCode.NODE_NOT_REGISTERED, code(CompletableFuture.completedFuture(engine.heartbeat("n"))));
    }

    @Test
    void refusalsOfPlanningHaveCodes() {
        manual.register(node("a"));
        manual.submit(service("web", 1, task()));
        assertEquals(
                RefusalCode.NOT_MOVABLE,
                code(engine.move(manual.live("web").get(0).id())));
        Job job = batch("job", 1, task());
        assertEquals(RefusalCode.NOT_ADOPTABLE, code(engine.adopt(List.of(Assignment.of(job, "g", 0, "gone")))));
        Job licensed = batch("job", 1, task().withLimit("licence", 1));
        assertEquals(RefusalCode.LIMIT_UNKNOWN, code(engine.adopt(List.of(Assignment.of(licensed, "g", 0, "a")))));
        Job invalid = batch("job", -1, task());
        assertEquals(RefusalCode.JOB_INVALID, code(engine.adopt(List.of(Assignment.of(invalid, "g", 0, "a")))));
    }

    @Test
    void refusalsOfAclsHaveCodes() {
        AclToken.Spec spec = new AclToken.Spec("name", true, false, List.of(), List.of());
        assertEquals(RefusalCode.TOKEN_NOT_FOUND, code(engine.acls().updateToken("nobody", spec)));
        AclRole role = new AclRole("id", "ops", "", List.of("missing"));
        assertEquals(RefusalCode.ACL_INVALID, code(engine.acls().putRole(role)));
    }

    @Test
    void dryRunHasTheCodeOfTheSubmission() {
        for (Job job : List.of(batch("job", -1, task()), batch("job", 1, task().withLimit("licence", 1)))) {
            DryRun run = manual.done(engine.explain(job));
            assertEquals(code(engine.submit(job)), run.refusalCode());
            assertEquals(DryRun.refused(run.refusal()), run);
            assertEquals(DryRun.refused(run.refusal()).hashCode(), run.hashCode());
        }
        Job valid = batch("job", 1, task());
        assertNull(manual.done(engine.explain(valid)).refusalCode());
        engine.close();
        assertEquals(RefusalCode.ENGINE_ENDED, engine.explain(valid).join().refusalCode());
    }

    @Test
    void orElseThrowReturnsOnlyAnAcceptedAnswer() {
        EngineAnswer accepted = manual.done(engine.submit(batch("job", 1, task())));
        assertSame(accepted, accepted.orElseThrow());
        EngineAnswer refused = manual.done(engine.promote(JobKey.of("none")));
        for (EngineAnswer answer : List.of(refused, new EngineAnswer.Busy(), new EngineAnswer.Unknown("closed"))) {
            assertSame(
                    answer,
                    assertThrows(NotAcceptedException.class, answer::orElseThrow)
                            .answer());
        }
        assertEquals(
                "the request was refused (JOB_NOT_FOUND): job default/none does not exist",
                assertThrows(NotAcceptedException.class, refused::orElseThrow).getMessage());
    }
}
