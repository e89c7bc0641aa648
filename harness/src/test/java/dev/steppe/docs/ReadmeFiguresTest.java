package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.NumberFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The README quotes a figure as a link to its section of the page of figures, with the label of its row as the title.
 * Figures are rounded to two digits. {@code -Dsteppe.figures.update} rewrites the quoted values.
 */
final class ReadmeFiguresTest {
    private static final Path README = Path.of("../README.md");
    private static final Path PAGE = Path.of("../benchmarks/FIGURES.md");
    private static final Path PEERS = Path.of("../benchmarks/src/main/resources/peers.json");
    private static final MathContext TWO_DIGITS = new MathContext(2);
    private static final Pattern QUOTE =
            Pattern.compile("\\[([^]]+)(]\\(benchmarks/FIGURES\\.md#([\\w-]+) \"([^\"]+)\"\\))");
    private static final Pattern NUMBER = Pattern.compile("\\d+([,.]\\d+)*");

    /** With its heading. */
    private static String section(String page, String anchor) {
        return List.of(page.split("\n## ", -1)).stream()
                .filter(section -> section.substring(0, section.indexOf('\n'))
                        .toLowerCase(Locale.ROOT)
                        .replace(' ', '-')
                        .equals(anchor))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the page has no section " + anchor));
    }

    /** The first value of the quoted row, with its unit. */
    private static String figure(String page, MatchResult quote) {
        String start = "| " + quote.group(4) + " | ";
        return section(page, quote.group(3))
                .lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length(), line.indexOf(" |", start.length())))
                .findFirst()
                .orElseThrow(() -> new AssertionError("section " + quote.group(3) + " has no row " + quote.group(4)));
    }

    private static String rounded(String figure) {
        return NUMBER.matcher(figure)
                .replaceFirst(number -> NumberFormat.getInstance(Locale.US)
                        .format(new BigDecimal(number.group().replace(",", "")).round(TWO_DIGITS)));
    }

    private static List<String> quotes(String readme) {
        return QUOTE.matcher(readme).results().map(MatchResult::group).toList();
    }

    private static List<String> numbers(String text) {
        return NUMBER.matcher(text).results().map(MatchResult::group).toList();
    }

    @Test
    void eachQuotedFigureIsThatOfThePage() throws IOException {
        String page = Files.readString(PAGE);
        String readme = Files.readString(README);
        String expected = QUOTE.matcher(readme).replaceAll(quote -> "[" + rounded(figure(page, quote)) + "$2");
        if (System.getProperty("steppe.figures.update") != null) {
            Files.writeString(README, expected);
        }
        assertEquals(
                quotes(expected), quotes(Files.readString(README)), "run this test with -Dsteppe.figures.update=true");
    }

    /** A comparison that is withdrawn from only one of the two would stay on the page, or return with the next run. */
    @Test
    void thePageHasExactlyTheComparisonsThatItsGeneratorSelects() throws IOException {
        String page = Files.readString(PAGE);
        for (JsonNode comparison : new JsonMapper().readTree(PEERS.toFile())) {
            String section = section(
                    page,
                    comparison.path("title").asText().toLowerCase(Locale.ROOT).replace(' ', '-'));
            List<String> labels = section.lines()
                    .filter(line -> line.startsWith("| "))
                    .skip(1)
                    .map(line -> line.substring(2, line.indexOf(" |", 2)))
                    .toList();
            assertEquals(comparison.path("figures").findValuesAsText("label"), labels);
            // The build fills in each version, and the page has the version that was measured.
            String description = Pattern.quote(comparison.path("description").asText())
                    .replaceAll("\\$\\{[\\w-]+\\.version}", Matcher.quoteReplacement("\\E\\d+(\\.\\d+)+\\Q"));
            assertTrue(
                    Pattern.compile(description)
                            .matcher(section.replace("\\", ""))
                            .find(),
                    section);
        }
    }

    /** The rows of the README's table of figures, without its heading. */
    private static List<String> rows() throws IOException {
        return section(Files.readString(README), "speed")
                .lines()
                .filter(line -> line.startsWith("| "))
                .skip(1)
                .toList();
    }

    @Test
    void eachOfAtMostSixFiguresHasAPeerAndNoNumberThatItsSectionLacks() throws IOException {
        String page = Files.readString(PAGE);
        List<String> rows = rows();
        assertTrue(!rows.isEmpty() && rows.size() <= 6, rows::toString);
        for (String row : rows) {
            List<MatchResult> quotes = QUOTE.matcher(row).results().toList();
            assertEquals(2, quotes.size(), row);
            assertEquals(quotes.get(0).group(3), quotes.get(1).group(3), "both figures are from one run");
            String section = section(page, quotes.get(0).group(3));
            assertTrue(numbers(section).containsAll(numbers(QUOTE.matcher(row).replaceAll(""))), row);
        }
    }
}
