package dev.steppe.client.setup;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.template.Template;
import dev.steppe.client.template.VariableName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What templates write. */
final class TaskTemplateTest {
    private static final Map<String, Map<String, String>> VARIABLES = Map.of(
            "nomad/jobs/shop",
            new TreeMap<>(Map.of("user", "joe", "pass", "}}x")),
            "shared/db",
            new TreeMap<>(Map.of("host", "h", "empty", "")));

    private static String rendered(String text) throws DriverFault {
        Map<String, String> variables = Map.of(
                "NOMAD_NAMESPACE",
                "default",
                "WORD",
                "word",
                "NAME",
                "Ann",
                "EMPTY",
                "",
                "JSON",
                "{\"l\": [\"x\", \"y\"], \"a\": {\"b\": true}}");
        return TaskTemplate.parse("local/x", text, "{{", "}}").render(new Template.Variables() {
            @Override
            public String valueOf(String name) {
                return variables.getOrDefault(name, "");
            }

            @Override
            public boolean isSet(String name) {
                return variables.containsKey(name);
            }

            @Override
            public @Nullable Map<String, String> items(String name) {
                return VARIABLES.get(VariableName.parse(name).path());
            }
        });
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '~',
            delimiter = ';',
            value = {
                "Hello {{ env \"NAME\" }}!;Hello Ann!",
                "{{env `NAME`}}{{ env \"NONE\" }}.;Ann.",
                "{{ envOrDefault \"NONE\" \"x\\ty\" }};x\ty",
                "{{ env \"NAME\" | toUpper | toLower }};ann",
                "a {{- env \"NAME\" -}} b;aAnnb",
                "{{/* a }} comment */}}{{ \"}}\" }};}}",
                "no action }};no action }}",
                "{{ with nomadVar \"nomad/jobs/shop\" }}{{ .user }}:{{ .pass | toUpper }}{{ env \"NAME\" }}{{ end }}!;"
                        + "joe:}}XAnn!",
                "{{ range $k, $v := nomadVar `nomad/jobs/shop` }}{{ $k }}={{ $v }},{{ end }};pass=}}x,user=joe,",
                "{{ if nomadVarExists \"nomad/jobs/shop\" }}yes{{ else }}no{{ end }};yes",
                "{{ if nomadVarExists \"none\" }}{{ with nomadVar \"none\" }}{{ .x }}{{ end }}{{ else }}no{{ end }};no",
                "{{ if env \"NAME\" }}yes{{ else }}no{{ end }};yes",
                "{{ if eq (env \"NAME\") \"Bob\" }}a{{ else if env \"EMPTY\" }}b{{ else }}c{{ end }};c",
                "{{ with env \"NAME\" }}{{ . }}{{ end }}{{ with env \"EMPTY\" }}x{{ else }}-{{ end }};Ann-",
                "{{ range $i := loop 2 5 }}{{ $i }},{{ end }};2,3,4,",
                "{{ range $i, $e := split \",\" \"a,b\" }}{{ $i }}={{ $e }},{{ end }};0=a,1=b,",
                "{{ range split \",\" \"a,b,c\" }}{{ if eq . \"b\" }}{{ continue }}{{ end }}{{ . }}{{ end }};ac",
                "{{ $n := 3 | add 4 }}{{ $n = multiply $n 2 }}{{ printf \"%04d|%.1f|%q\" $n 2.5 \"x\" }};0014|2.5|\"x\"",
                "{{ $d := parseJSON (env \"JSON\") }}{{ $d.a.b }}{{ index $d.l 1 }}{{ len $d.l }}{{ $d | toJSON }}"
                        + ";truey2{\"a\":{\"b\":true},\"l\":[\"x\",\"y\"]}",
                "{{ \"foo.bar\" | regexReplaceAll \"foo([.a-z]+)\" \"$1\" | replaceAll \".\" \"_\" }};_bar",
                "{{ or (env \"EMPTY\") \"1\" }}{{ and 1 0 }}{{ not true }}{{ gt 2 1 }};10falsetrue",
                "{{ define `a` }}<{{ . }}>{{ end }}x{{ executeTemplate `a` `b` | toUpper }}y;x<B>y",
                "{{ sockaddr `GetAllInterfaces | include \"network\" \"127.0.0.1/32\" | attr \"address\"` }};127.0.0.1",
                "{{ range loop 3 }}{{ if . }}{{ break }}{{ end }}{{ . }}{{ end }};0",
                "{{ \"a b\" | split \" \" | join \"+\" }}{{ base64Decode \"eA==\" }}{{ subtract 2 5 }};a+bx3",
            })
    void valuesTakeThePlaceOfActions(String template, String text) throws DriverFault {
        assertEquals(text, rendered(template));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{ plugin \"a\" }}", "{{ range connect \"x\" }}{{ end }}", "{{ env \"A\" | sha }}"})
    void functionsThatNeedOtherServicesAreRefused(String template) {
        String refusal =
                assertThrows(DriverFault.class, () -> rendered(template)).getMessage();
        assertTrue(refusal.contains("which clients cannot evaluate"), refusal);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '~',
            delimiter = ';',
            value = {
                "{{ }};which cannot be read",
                "{{ env }};which gives env 0 values; it takes 1",
                "{{ if true }}x;without an end",
                "x{{ end }};without a block",
                "{{ $x }};is not declared",
                "{{ range loop 100000 }}{{ range loop 100000 }}{{ end }}{{ end }};takes too much work",
                "{{ $x := \"abcdefgh\" }}{{ range loop 40 }}{{ $x = print $x $x }}{{ end }};too long",
                "{{ lt 1 \"2\" }};compares a number with a text",
                "{{ (parseJSON `{}`).a.Name }};asks for .Name of nothing",
                "{{ sprig_div 1 0 }};divides by zero",
                "{{ template `a` }};which it does not define",
                "{{ define `a` }};without an end",
                "{{ define `a` }}{{ template `a` }}{{ end }}{{ template `a` }};levels deep",
                "{{ $x := 1 }}{{ block `a` 1 }}{{ $x }}{{ end }};is not declared",
                "{{ $x := 1 }}{{ range loop 2000 }}{{ $x = sprig_list $x }}{{ end }};levels deep",
                "{{ $x := 1 }}{{ range loop 99 }}{{ $x = sprig_list $x $x }}{{ end }};takes too much work",
                "{{ sprig_repeat 1000000 (sprig_repeat 1000 `a`) }};takes too much work",
                "{{ $x := sprig_dict }}{{ sprig_set $x `self` $x }};levels deep",
                "{{ divide 0 1 }};has no result for divide",
            })
    void whatCannotBeRenderedIsRefusedWithAMessage(String template, String message) {
        String refusal =
                assertThrows(DriverFault.class, () -> rendered(template)).getMessage();
        assertTrue(refusal.startsWith("the template of local/x ") && refusal.contains(message), refusal);
    }

    /** What the agent of Nomad 1.11.3 wrote, with the same variables; no text where it refused the template. */
    @Test
    void writesWhatNomadWrites() throws IOException {
        JsonNode recordings = new ObjectMapper().readTree(getClass().getResourceAsStream("templates-of-nomad.json"));
        assertFalse(recordings.isEmpty());
        List<Executable> comparisons = new ArrayList<>();
        for (JsonNode recording : recordings) {
            String template = recording.get("template").asText();
            comparisons.add(
                    recording.has("text")
                            ? () -> assertEquals(recording.get("text").asText(), rendered(template), template)
                            : () -> assertThrows(DriverFault.class, () -> rendered(template), template));
        }
        assertAll(comparisons);
    }

    @Test
    void aMissingItemIsFalse() throws DriverFault {
        String template =
                "{{ with nomadVar `nomad/jobs/shop` }}{{ if .none }}x{{ end }}{{ .none | sprig_default 1 }}{{ end }}";
        assertEquals("1", rendered(template));
    }

    @Test
    void valuesArePrintedAsGoDoes() throws DriverFault {
        String json = "{{ $d := `{\"a\": null, \"b\": [1, 2.5], \"c\": []}` | parseJSON }}";
        assertEquals("map[a:<nil> b:[1 2.5] c:[]] <no value>", rendered(json + "{{ $d }} {{ $d.a }}"));
        String pretty = "{\n  \"a\": null,\n  \"b\": [\n    1,\n    2.5\n  ],\n  \"c\": []\n}";
        assertEquals(pretty, rendered(json + "{{ $d | toJSONPretty }}"));
        assertEquals("1 2a3", rendered("{{ print 1 2 \"a\" 3 }}"));
    }

    @Test
    void deepTemplatesAreRefused() {
        for (String deep : List.of("{{ if 1 }}", "{{ " + "(".repeat(500), "{{ 1" + " | print".repeat(500) + " }}")) {
            assertThrows(DriverFault.class, () -> rendered(deep.repeat(500)));
        }
    }

    @Test
    void aMissingVariableMayAppearLater() {
        assertFalse(assertThrows(DriverFault.class, () -> rendered("{{ with nomadVar \"none\" }}{{ end }}"))
                .isLasting());
    }

    @Test
    void linesBecomeVariables() throws DriverFault {
        String text = "# comment\n\nA=1\n B = \"two words\"\nC=x=y\n";
        assertEquals(Map.of("A", "1", "B", "two words", "C", "x=y"), TaskTemplate.variables("x", text));
        assertEquals(
                Map.of("A", "1", "B", "a\n\"b\" # c", "C", "a\\n", "D", "#fff", "E", "{\"a\":1}"),
                TaskTemplate.variables("x", """
                        export A=1 # comment
                        B="a\\n\\"b\\" # c" # comment
                        C='a\\n'
                        D=#fff
                        E={"a":1}
                        """));
        assertThrows(DriverFault.class, () -> TaskTemplate.variables("x", "no assignment"));
        assertThrows(DriverFault.class, () -> rendered("{{ env \"NAME\""));
    }
}
