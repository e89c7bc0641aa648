package dev.steppe.model.reason;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Restriction;
import dev.steppe.model.placement.StopCause;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** {@code codes.txt} has a line for each code, with its parameters and its level. Lines are only ever added. */
final class ReasonCodeTest {
    /** What a later release might declare. */
    private static final ReasonCode LATER = new ReasonCode(
            "rack-reserved",
            6,
            "its rack is reserved",
            ReasonCode.ROOM_RESERVED,
            ReasonCode.AWAITS_CAPACITY,
            ReasonCode.GANG_FITS_NOWHERE);

    private static final Map<String, ReleasedSpelling> TABLES = new TreeMap<>(Map.of(
            "stop",
            ReleasedSpelling.STOP,
            "missing",
            ReleasedSpelling.MISSING,
            "deployment",
            ReleasedSpelling.DEPLOYMENT,
            "filtered",
            ReleasedSpelling.FILTERED,
            "quota",
            ReleasedSpelling.QUOTA,
            "exhausted",
            ReleasedSpelling.EXHAUSTED,
            "outcome",
            ReleasedSpelling.OUTCOME,
            "move",
            ReleasedSpelling.MOVE));

    @Test
    void keepsEveryCodeWithItsParametersAndItsLevel() throws IOException {
        List<String> declared = ReasonCode.values().stream()
                .map(code -> code + " " + code.parameters() + " " + code.level())
                .sorted()
                .toList();

        assertEquals(String.join("\n", lines("codes.txt")), String.join("\n", declared));
    }

    /** A line of {@code spellings.txt} has the table, the words of a reason, and its text in release 1.1.0. */
    @Test
    void translatesTheReleasedSpellingsBothWays() throws IOException {
        for (String line : lines("spellings.txt")) {
            String[] parts = line.split(" \\| ");
            CodedReason reason = CodedReason.ofWords(List.of(parts[1].split(" ")));

            assertEquals(parts[2], TABLES.get(parts[0]).spell(reason), line);
            assertEquals(reason, TABLES.get(parts[0]).parse(parts[2]), line);
        }
    }

    @Test
    void givesEveryTextBackAsItWasStored() throws IOException {
        List<String> pieces = new ArrayList<>(List.of("", ": ", "=", "{cause}", ")", "; said by ", "hung", "none"));
        lines("spellings.txt").forEach(line -> pieces.add(line.split(" \\| ")[2]));
        Random random = new Random(7);
        for (int round = 0; round < 2_000; round++) {
            StringBuilder text = new StringBuilder();
            for (int i = random.nextInt(4); i >= 0; i--) {
                String piece = pieces.get(random.nextInt(pieces.size()));
                text.append(random.nextBoolean() ? piece : piece.substring(random.nextInt(piece.length() + 1)));
            }
            TABLES.forEach((name, table) -> assertEquals(text.toString(), table.spell(table.parse(text.toString()))));
        }
    }

    @Test
    void parsesNoMoreCausesThanItCanStore() {
        String text = "an operator said so" + "; not rolling back: no version is stable".repeat(10_000);

        CodedReason parsed = ReleasedSpelling.DEPLOYMENT.parse(text);

        assertEquals(parsed, CodedReason.ofWords(parsed.words()));
        assertEquals(text, ReleasedSpelling.DEPLOYMENT.spell(parsed));
    }

    @Test
    void refusesWordsThatAreNoReason() {
        assertEquals("this build knows no reason rack-reserved", refusalOf(List.of("rack-reserved")));
        assertEquals("a reason lacks its code or an argument", refusalOf(List.of("limit")));
        assertEquals("the reason hung has too many arguments", refusalOf(List.of("hung", "x")));
        assertEquals("a reason has more than 7 causes", refusalOf(Collections.nCopies(100_000, "still-held")));
    }

    @Test
    void showsTheWordingAndKeepsTheSpelling() {
        CodedReason held = ReasonCode.STILL_HELD.with(ReasonCode.DEVICES_IN_USE.reason());
        CodedReason quota = ReasonCode.QUOTA.with("q", ReasonCode.QUOTA_EXHAUSTED.with("cpu", 2, 1));
        GroupFailure failure = failureOf(Map.of(held, 3, quota, 0, ReasonCode.LIMIT.with("db"), 0));
        String remark = ", still held by an allocation that is shutting down";

        assertEquals(3, failure.exhaustedBy().get("devices: no devices match request" + remark));
        assertEquals(List.of("devices: matching devices are in use" + remark), failure.lackedResources());
        assertEquals(
                List.of(new Restriction.Limit("db"), new QuotaShortage("q", "cpu exhausted (2 needed > 1 limit)")),
                failure.restrictions());
        assertEquals("2", quota.cause().orElseThrow().argument("needed"));

        Allocation.Status hung = Allocation.Status.of(
                Allocation.DesiredStatus.STOP, Allocation.ClientStatus.RUNNING, Allocation.Health.UNKNOWN, "hung");
        assertEquals(StopCause.HUNG, hung.cause());
        assertEquals(ReasonCode.HUNG, hung.codedReason().code());
        assertEquals("it did not end when it was stopped at its time limit", hung.causeText());
    }

    @Test
    void takesNoMeaningFromTheWordsOfACodedReason() {
        CodedReason lookAlike = ReasonCode.RESOURCE.with("reserved for a job ahead in the queue");

        assertEquals(List.of(), failureOf(Map.of(lookAlike, 1)).restrictions());
    }

    @Test
    void showsALaterReasonToOldCallersAsItsNearestConstants() {
        GroupFailure failure = failureOf(Map.of(LATER.reason(), 2));
        assertEquals(List.of(Restriction.Claim.RESERVED), failure.restrictions());
        assertEquals(Map.of("its rack is reserved", 2), failure.exhaustedBy());
        assertEquals(Map.of(LATER.reason(), 2), failure.exhaustedReasons());
        assertEquals(List.of(), failure.lackedResources());

        JobState.Wait wait = JobState.Wait.ofCoded(LATER.reason()).withGroup("g", 2);
        assertEquals(JobState.Reason.CAPACITY, wait.reason());
        assertEquals(LATER, wait.codedReason().code());

        ExpectedStart start = ExpectedStart.unknown(LATER.reason());
        assertEquals(Optional.of(ExpectedStart.Reason.NO_NODE_FITS), start.reason());
        assertEquals("its rack is reserved", start.message());
    }

    @Test
    void replacesALaterReasonForTheReadersOfLowerLevels() {
        CodedReason refusal = ReasonCode.TARGET_REFUSES.with("n", LATER.reason());
        assertFalse(refusal.isSpelled());
        assertEquals(refusal, refusal.at(6));
        assertEquals(ReasonCode.TARGET_REFUSES.with("n", ReasonCode.ROOM_RESERVED.reason()), refusal.at(5));
        assertTrue(refusal.at(0).isSpelled());
        assertEquals(
                ReasonCode.TEXT.with("rack r is hot"),
                new ReasonCode("rack-hot(rack)", 6, "rack {rack} is hot")
                        .with("r")
                        .at(5));

        ReasonCounts counts = ReasonCounts.of(
                ReleasedSpelling.EXHAUSTED, Map.of(LATER.reason(), 2, ReasonCode.ROOM_RESERVED.reason(), 1));
        assertEquals(Map.of("reserved for a job ahead in the queue", 3), counts.at(4));
        assertEquals("rack-reserved", ReleasedSpelling.STOP.spell(LATER.reason()), "a description is hashed");
    }

    private static GroupFailure failureOf(Map<CodedReason, Integer> exhausted) {
        return GroupFailure.of("g", 1, 3, Map.of(), exhausted, GroupFailure.Detail.NONE);
    }

    private static String refusalOf(List<String> words) {
        return assertThrows(IllegalArgumentException.class, () -> CodedReason.ofWords(words))
                .getMessage();
    }

    private static List<String> lines(String name) throws IOException {
        try (InputStream in = ReasonCodeTest.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }
}
