package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeadershipCheckTest {
    private static final Ask READ = new GatewayMessage.Sync(1, List.of("n1"));
    private static final Ask WRITE = new GatewayMessage.Propose(1, new Command.PurgeNode("n1"));
    private static final Answer ACCEPTED = new GatewayMessage.Accepted(1, 5, -1);
    private static final Answer REFUSED = new GatewayMessage.Refused(1, "no such node");
    private static final Answer DEPOSED = new GatewayMessage.NotLeader(1, -1);

    private final List<Consumer<Answer>> confirmations = new ArrayList<>();
    private final List<Answer> responses = new ArrayList<>();

    private void serve(boolean holdsLease, Ask message, Consumer<Consumer<Answer>> handler) {
        LeadershipCheck check = new LeadershipCheck(
                () -> holdsLease,
                (requestId, onResponse) -> confirmations.add(onResponse),
                request -> handler.accept(request.onResponse()));
        check.serve(new LeaderMessage.Request(message, false, responses::add));
    }

    @Test
    void respondsFromTheViewAtOnceUnderALease() {
        serve(true, READ, sender -> sender.accept(ACCEPTED));
        serve(true, WRITE, sender -> sender.accept(REFUSED));

        assertEquals(List.of(ACCEPTED, REFUSED), responses);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readsAndRefusesOnlyAsAConfirmedLeaderOtherwise(boolean leads) {
        serve(false, READ, sender -> sender.accept(ACCEPTED));
        serve(false, WRITE, sender -> sender.accept(REFUSED));
        assertEquals(List.of(), responses);

        confirmations.forEach(confirmation -> confirmation.accept(leads ? ACCEPTED : DEPOSED));

        assertEquals(leads ? List.of(ACCEPTED, REFUSED) : List.of(DEPOSED, DEPOSED), responses);
    }

    @Test
    void proposesWithoutAConfirmationAndPassesOnTheRefusalOfApply() {
        List<Consumer<Answer>> proposed = new ArrayList<>();
        serve(false, WRITE, proposed::add);

        proposed.get(0).accept(REFUSED);

        assertEquals(List.of(REFUSED), responses);
        assertEquals(List.of(), confirmations);
    }
}
