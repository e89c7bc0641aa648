package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * Follows a page as a reader does, and compares its {@code console} blocks with what the commands print.
 * {@code -Dsteppe.rewrite=true} records the output instead. To add a command to a page, write only its {@code $} line.
 *
 * <ul>
 *   <li>Ids, ports, times, the widths of columns and the order of rows may differ from the page.
 *   <li>An id in a command stands for the id that an earlier command has printed in the same position.
 *   <li>A command that only reads is repeated until the region has caught up with the page.
 *   <li>An output of {@code …} is left out, and the command only has to succeed. That is for output that races.
 *   <li>An exit code other than 0 is recorded below the output.
 *   <li>A comment {@code <!-- Scene: NAME -->} has the terminal set up what no command can, such as a failure.
 * </ul>
 */
final class Transcript {
    private static final String ADVICE = "if the new output is right, run this test with -Dsteppe.rewrite=true";
    private static final String LEFT_OUT = "…\n";
    private static final Pattern PART = Pattern.compile("(?s)```(\\w*)\n(.*?)```|<!-- Scene: (.*?) -->");
    private static final Pattern ID = Pattern.compile("\\b\\p{XDigit}{8}(-[\\p{XDigit}-]{27}|\\p{XDigit}{0,8})\\b");
    /** Dates, ports, ids of rollouts, other ids, and durations. */
    private static final String VARYING =
            "\\d{4}-\\d\\d-\\d\\d[ T][\\d:.]+Z?|(?<=\\d):\\d{4,5}\\b|-\\d+-\\d+$|" + ID + "|\\b(\\d+(ms|[hms]))+\\b";

    private static final Pattern READING =
            Pattern.compile(" (status|logs|queue|members)\\b| operator (limit|rebalance)$");
    /** How long a recording waits for the page's output. Longer than the examples' tasks take to run or get healthy. */
    private static final Duration RECORDING_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration TIMEOUT = Duration.ofSeconds(50);
    /** A command takes tens of milliseconds of processor time, so it is not repeated as often as other probes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(600);

    /** Where the commands of a page run. */
    interface Terminal {
        /** Saves a block of HCL as the page tells the reader to. */
        void save(String block) throws IOException;

        Output run(String command) throws Exception;

        default void setUp(String scene) throws Exception {
            throw new AssertionError("there is no scene \"" + scene + "\"");
        }
    }

    record Output(String text, int exitCode) {
        String shown() {
            return text.replaceAll("(?m) +$", "") + (exitCode == 0 ? "" : "[exit code " + exitCode + "]\n");
        }
    }

    private final Path page;
    private final Terminal terminal;
    private final Pattern varying;
    private final boolean isRecording = Boolean.getBoolean("steppe.rewrite");
    /** The id of this run for each id of the page. */
    private final Map<String, String> ids = new HashMap<>();

    private boolean isOutdated;

    /** @param others patterns of further text that differs between runs */
    Transcript(Path page, Terminal terminal, List<String> others) {
        this.page = page;
        this.terminal = terminal;
        varying = Pattern.compile(others.isEmpty() ? VARYING : String.join("|", others) + "|" + VARYING);
    }

    void play() throws Exception {
        String text = Files.readString(page);
        assertTrue(text.contains("```console\n$ "), page + " has no transcript");
        StringBuilder recorded = new StringBuilder();
        Matcher part = PART.matcher(text);
        while (part.find()) {
            if (part.group(3) != null) {
                terminal.setUp(part.group(3));
            } else if (part.group(1).equals("hcl")) {
                terminal.save(part.group(2));
            } else if (part.group(1).equals("console")) {
                part.appendReplacement(recorded, Matcher.quoteReplacement(playBlock(part.group(2))));
            }
        }
        if (isOutdated) {
            Files.writeString(page, part.appendTail(recorded));
        }
    }

    /** Returns the block of this run. */
    private String playBlock(String block) {
        StringBuilder played = new StringBuilder("```console\n");
        for (String step : block.substring("$ ".length()).split("(?m)^\\$ ", -1)) {
            int end = step.indexOf('\n');
            String command = withIdsOfThisRun(step.substring(0, end));
            String shown = step.substring(end + 1);
            String printed = follow(command, shown);
            pairIds(shown, printed);
            played.append("$ ").append(command).append('\n').append(printed);
        }
        return played.append("```").toString();
    }

    /** Returns the output of the last run of the command. */
    private String follow(String command, String shown) {
        Duration timeout = isRecording ? RECORDING_TIMEOUT : TIMEOUT;
        Instant endAt = Instant.now().plus(READING.matcher(command).find() ? timeout : Duration.ZERO);
        String printed = Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .forever()
                .until(
                        () -> run(command, shown),
                        output -> comparable(shown).equals(comparable(output))
                                || !Instant.now().isBefore(endAt));
        if (isRecording) {
            isOutdated |= !comparable(shown).equals(comparable(printed));
        } else {
            assertEquals(
                    comparable(shown), comparable(printed), page + ": " + ADVICE + "\n$ " + command + "\n" + printed);
        }
        return printed;
    }

    private String run(String command, String shown) throws Exception {
        Output output = terminal.run(command);
        return shown.equals(LEFT_OUT) && output.exitCode() == 0 ? LEFT_OUT : output.shown();
    }

    private void pairIds(String shown, String printed) {
        List<String> ofPage =
                ID.matcher(shown).results().map(MatchResult::group).toList();
        List<String> ofRun =
                ID.matcher(printed).results().map(MatchResult::group).toList();
        for (int i = 0; i < Math.min(ofPage.size(), ofRun.size()); i++) {
            ids.put(ofPage.get(i), ofRun.get(i));
        }
    }

    private String withIdsOfThisRun(String command) {
        return ID.matcher(command).replaceAll(id -> {
            assertNotNull(ids.get(id.group()), page + ": no earlier command shows the id of: " + command);
            return ids.get(id.group());
        });
    }

    private List<String> comparable(String output) {
        return output.lines()
                .map(line -> varying.matcher(line.strip()).replaceAll("*").replaceAll(" +", " "))
                .sorted()
                .toList();
    }
}
