package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.CommandOutcome;
import dev.steppe.command.EntryEffect;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Applied;
import dev.steppe.gateway.GatewayMessage.ConditionFailed;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.VerbOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class ResponsesTest {
    static Stream<Arguments> outcomes() {
        Refusal refusal = Refusal.of(RefusalCode.NODE_NOT_FOUND, "n1");
        Answer accepted = new Accepted(7, 5, -1);
        return Stream.of(
                Arguments.of(new CommandOutcome.JobRegistered(5, 2, 0, 5), new Accepted(7, 5, 2)),
                Arguments.of(new CommandOutcome.JobStaged(5, 3, 0), new Accepted(7, 5, 3)),
                Arguments.of(new CommandOutcome.Refused(5, refusal), new Refused(7, refusal)),
                Arguments.of(new CommandOutcome.ConditionFailed(5, "a", 4), new ConditionFailed(7, 5, "a", 4)),
                Arguments.of(new CommandOutcome.RolloutMoved(5, VerbOutcome.APPLIED, null), accepted),
                Arguments.of(new CommandOutcome.RolloutMoved(5, VerbOutcome.ALREADY, null), accepted),
                Arguments.of(
                        new CommandOutcome.RolloutMoved(5, VerbOutcome.REFUSED, null),
                        new Refused(7, Refusal.of(RefusalCode.ROLLOUT_NOT_MOVED, "there is no such deployment here"))),
                Arguments.of(new CommandOutcome.Done(5), accepted),
                Arguments.of(new CommandOutcome.JobsRegistered(5, List.of()), accepted),
                Arguments.of(new CommandOutcome.NodesReported(5, Set.of()), accepted),
                Arguments.of(new CommandOutcome.PlansJudged(5, List.of()), accepted));
    }

    @ParameterizedTest
    @MethodSource("outcomes")
    void convertsEachOutcome(CommandOutcome outcome, Answer expected) {
        assertEquals(expected, Responses.applied(7, outcome));
    }

    @Test
    void convertsEachLoss() {
        assertEquals(
                List.of(
                        new NotLeader(7, -1),
                        new Refused(7, Refusal.of(RefusalCode.REFUSED_BY_LOG, "why")),
                        new Unknown(7, "why")),
                Stream.of(Proposals.Loss.values())
                        .map(loss -> Responses.lost(7, loss, "why"))
                        .toList());
    }

    @Test
    void addsTheEffectOnlyForAReceiverThatWantsIt() {
        List<Object> calls = new ArrayList<>();
        Consumer<Answer> wanting = Responses.after(() -> calls.add("first"), new Responses.EffectReceiver(calls::add));

        Responses.respond(7, new CommandOutcome.Done(5), wanting);
        Responses.respond(7, new CommandOutcome.Done(5), Responses.after(() -> calls.add("first"), calls::add));

        Accepted accepted = new Accepted(7, 5, -1);
        assertEquals(List.of("first", new Applied(accepted, EntryEffect.NONE), "first", accepted), calls);
    }
}
