package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.EntryEffect;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Applied;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.Unknown;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DeferredResponsesTest {
    private final DeferredResponses deferred = new DeferredResponses(() -> "");
    private final List<Answer> responses = new ArrayList<>();

    @Test
    void holdsBackOnlyWhatTheViewLacks() {
        Answer withEffect = new Applied(new Accepted(3, 7, -1), EntryEffect.NONE);
        List.of(new Busy(1), new Accepted(2, 5, -1), withEffect, new Accepted(4, 6, -1))
                .forEach(response -> deferred.add(response, responses::add, 5, 0));
        assertEquals(List.of(new Busy(1), new Accepted(2, 5, -1)), ManualLog.take(responses));

        assertEquals(0, deferred.doWork(5, 0));
        assertEquals(1, deferred.doWork(6, 0));
        assertFalse(deferred.isEmpty());
        assertEquals(1, deferred.doWork(7, 0));

        assertEquals(List.of(new Accepted(4, 6, -1), withEffect), responses);
        assertTrue(deferred.isEmpty());
    }

    @Test
    void givesUpWhileItsClockIsNegative() {
        deferred.add(new Accepted(1, 6, -1), responses::add, 5, -50_000);
        assertEquals(1, deferred.doWork(5, -40_000));
    }

    @Test
    void givesUpAfterTenSecondsAndChecksThatOnceASecond() {
        deferred.add(new Accepted(1, 6, -1), responses::add, 5, 0);
        deferred.add(new Accepted(2, 7, -1), responses::add, 5, 1);

        assertEquals(
                List.of(1, 0, 1),
                Stream.of(10_000, 10_999, 11_000)
                        .map(nowMs -> deferred.doWork(5, nowMs))
                        .toList());

        assertEquals(
                new Unknown(
                        1,
                        "the request was carried out by entry 6 of the log, which this server has not received: do"
                                + " not repeat it"),
                responses.get(0));
        assertTrue(deferred.isEmpty());
    }

    @Test
    void saysWhyTheEntryHasNotArrivedIfThatIsKnown() {
        DeferredResponses onFullDisk = new DeferredResponses(() -> "the disk is full");
        onFullDisk.add(new Accepted(1, 6, -1), responses::add, 5, 0);

        onFullDisk.doWork(5, 10_000);

        assertTrue(((Unknown) responses.get(0)).sentence().endsWith("do not repeat it; the disk is full"));
    }
}
