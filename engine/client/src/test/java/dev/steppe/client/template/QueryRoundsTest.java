package dev.steppe.client.template;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.provider.DataQuery;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The queries that each rendering makes, when all queries of the previous one have been answered. */
final class QueryRoundsTest {
    /** A key has its name in capitals; {@code no} does not exist. */
    private static final class Responses implements Template.Variables {
        private final Set<String> answered = new LinkedHashSet<>();
        private final Set<String> waiting = new LinkedHashSet<>();

        @Override
        public String valueOf(String name) {
            return "";
        }

        @Override
        public @Nullable Object data(String provider, DataQuery query) throws TemplateFault {
            String name = query.arguments().isEmpty()
                    ? query.function()
                    : query.arguments().get(0);
            if (!answered.contains(name)) {
                waiting.add(name);
                throw TemplateFault.lacking(name);
            }
            return switch (query.function()) {
                case "services" -> List.of("a", "b", "c");
                case "secret" -> Map.of("Data", name.toUpperCase(Locale.ROOT));
                default -> name.equals("no") ? null : name.toUpperCase(Locale.ROOT);
            };
        }
    }

    /** The new queries of each round, and then the text. */
    private static List<String> rounds(String text) throws TemplateFault {
        Template template = Template.parse(text, "{{", "}}");
        Responses responses = new Responses();
        List<String> rounds = new ArrayList<>();
        while (true) {
            try {
                rounds.add(template.render(responses));
                return rounds;
            } catch (TemplateFault fault) {
                assertTrue(fault.isLack(), fault.getMessage());
                if (responses.waiting.isEmpty()) {
                    rounds.add(fault.getMessage());
                    return rounds;
                }
                rounds.add(String.join(" ", responses.waiting));
                responses.answered.addAll(responses.waiting);
                responses.waiting.clear();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            {{ key `a` }}{{ key `b` | toLower }}{{ print (key `c`) (service `d`) }};          a b c d / AbCD
            {{ range services }}{{ service . }}{{ end }}{{ key `k` }};                        services k / a b c / ABCK
            {{ with secret `a` }}{{ .Data }}{{ with secret `b` }}{{ .Data }}{{ end }}{{ end }}; a b / AB
            {{ range services }}{{ if keyExists . }}{{ continue }}{{ end }}{{ key `x` }}{{ end }}.; services / a b c / .
            {{ key `no` }}{{ key (key `a`) }};                    no a / A / needs key "no", which does not exist
            {{ key `a` }}{{ if eq (key `a`) `A` }}{{ end }}{{ index (key `b`) 0 }}{{ key `c` }}; a b c / A66C
            """)
    void makesAllQueriesThatItCanReachAtOnce(String template, String rounds) throws TemplateFault {
        assertEquals(rounds, String.join(" / ", rounds(template)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            {{ key (print `x` (key `a`)) }};                                                        a / xA / XA
            {{ if keyExists `a` }}.{{ else }}{{ secret `x` }}{{ end }};                             a / .
            {{ or (key `a`) (secret `x`) }};                                                        a / A
            {{ $p := `x` }}{{ if key `a` }}{{ $p = `b` }}{{ end }}{{ key $p }};                     a / b / B
            {{ $p := `x` }}{{ range services }}{{ $p = . }}{{ end }}{{ key $p }};                   services / c / C
            {{ range loop 3 }}{{ if key (print .) }}{{ break }}{{ end }}{{ key `x` }}{{ end }}.;    0 / .
            {{ $p := `x` }}{{ range loop 1 }}{{ if not (key `a`) }}{{ continue }}{{ end }}{{ $p = `b` }}{{ end }}{{ key $p }}; a / b / B
            {{ scratch.Set `p` `x` }}{{ key `a` | scratch.Set `p` }}{{ key (scratch.Get `p`) }};    a / A / A
            {{ $m := sprig_dict `p` `x` }}{{ if key `a` }}{{ $_ := sprig_set $m `p` `b` }}{{ end }}{{ key $m.p }}; a / b / B
            {{ define `d` }}x{{ key `a` }}{{ end }}{{ key (executeTemplate `d`) }};                 a / xA / XA
            """)
    void makesNoQueryOnAGuess(String template, String rounds) throws TemplateFault {
        assertEquals(rounds, String.join(" / ", rounds(template)));
    }

    @Test
    void aThousandKeysTakeOneRound() throws TemplateFault {
        assertEquals(
                2, rounds("{{ range loop 1000 }}{{ key (print .) }}{{ end }}").size());
    }
}
