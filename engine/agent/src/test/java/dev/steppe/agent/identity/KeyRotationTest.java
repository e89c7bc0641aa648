package dev.steppe.agent.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.config.IdentityConfig;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class KeyRotationTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final SigningKey FIRST = new SigningKey("first", DAY_MS, 0, 0, "public", "private");
    private static final SigningKey SECOND = new SigningKey("second", 16 * DAY_MS, 31 * DAY_MS, 0, "public", "private");

    private final KeyRotation rotation =
            new KeyRotation(IdentityConfig.DEFAULT, new TaskClaims("global", IdentityConfig.DEFAULT));
    private final StateView view = new StateStore().view();

    private static Keyring at(long nowMs, SigningKey... keys) {
        return new Keyring(
                Arrays.stream(keys).map(key -> new Keyring.Entry(key, 7, 7)).toList(), nowMs);
    }

    @Test
    void publishesOneSuccessorAfterHalfOfTheLifeOfAKey() {
        assertEquals(OptionalLong.empty(), rotation.successorTimeMs(at(16 * DAY_MS)));
        assertEquals(OptionalLong.empty(), rotation.successorTimeMs(at(16 * DAY_MS - 1, FIRST)));
        assertEquals(OptionalLong.of(31 * DAY_MS), rotation.successorTimeMs(at(16 * DAY_MS, FIRST)));
        assertEquals(OptionalLong.empty(), rotation.successorTimeMs(at(17 * DAY_MS, FIRST, SECOND)));
        assertEquals(OptionalLong.empty(), rotation.successorTimeMs(at(31 * DAY_MS, FIRST, SECOND)));
    }

    @Test
    void aPrepublishedKeySignsFromItsTimeOn() {
        assertEquals(FIRST, at(31 * DAY_MS - 1, FIRST, SECOND).active());
        assertEquals(SECOND, at(31 * DAY_MS, FIRST, SECOND).active());
    }

    @Test
    void retiresAReplacedKeyAfterAnHourAndThenDeletesItIfNoAllocationLives() {
        long dueMs = 31 * DAY_MS + HOUR_MS;
        assertEquals(List.of(), rotation.collection(at(dueMs - 1, FIRST, SECOND), dueMs, view));
        SigningKey retired = FIRST.retiredAt(dueMs);
        assertEquals(List.of(retired.put(7)), rotation.collection(at(dueMs, FIRST, SECOND), dueMs, view));
        assertEquals(
                List.of(Tables.SIGNING_KEYS.delete("first", 7)),
                rotation.collection(at(dueMs, retired, SECOND), dueMs, view));
    }

    /** Other builds read these bytes. */
    @Test
    void keepsTheFormOfARow() {
        String stored = """
            {"Version":1,"CreateTimeMs":1,"PublishTimeMs":2,"RetireTimeMs":3,"PublicKey":"a","PrivateKey":"b"}""";
        SigningKey key = new SigningKey("k", 1, 2, 3, "a", "b");
        assertEquals(stored, key.put(0).value().text());
        assertEquals(key, SigningKey.decode(new KeyValue("signing-key/k", Opaque.of(stored), 1, 1)));
    }

    @Test
    void retiresNoKeyByAClockThatHasJustJumpedAhead() {
        assertEquals(List.of(), rotation.collection(at(400 * DAY_MS, FIRST, SECOND), 17 * DAY_MS, view));
    }

    @Test
    void aSuccessorFromTheFutureTakesOverAfterItsNotice() {
        assertEquals(List.of(), rotation.correction(at(16 * DAY_MS - 1_000, FIRST, SECOND)));
        assertEquals(
                List.of(SECOND.withTimes(2 * DAY_MS, 17 * DAY_MS).put(7)),
                rotation.correction(at(2 * DAY_MS, FIRST, SECOND)));
    }

    @Test
    void aReplacedKeyFromTheFutureNeverSignsAgain() {
        SigningKey third = new SigningKey("third", 32 * DAY_MS, 0, 0, "public", "private");
        assertEquals(
                List.of(
                        FIRST.withTimes(5, 0).put(7),
                        SECOND.withTimes(6, 0).put(7),
                        third.withTimes(7, 0).put(7)),
                rotation.correction(at(5, FIRST, SECOND, third)));
    }

    @Test
    void aRetiredKeyFromTheFutureIsNoSuccessor() {
        assertEquals(
                OptionalLong.of(31 * DAY_MS),
                rotation.successorTimeMs(at(16 * DAY_MS, FIRST, SECOND.retiredAt(40 * DAY_MS))));
    }
}
