package dev.steppe.hcl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.GoldenCases.Case;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Expressions and their values. The values in {@code expressions.txt} are those that Nomad 1.11.3 computes. */
final class ExpressionTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Scope SCOPE = Scope.of(Map.of("var", empty("var"), "local", empty("local")));

    private static Scope.Namespace empty(String namespace) {
        return new Scope.Namespace() {
            @Override
            public HclValue field(String name, Place place) throws HclFault {
                throw new HclFault(place, "There is no " + namespace + "." + name);
            }

            @Override
            public HclValue all(Place place) {
                return HclValue.Mapping.of(Map.of());
            }
        };
    }

    /** The value in JSON. The expression stands in a list, where it may have several lines. */
    private static String value(String expression, Functions functions) throws HclFault {
        HclBody body = HclFile.parse(("x = [\n" + expression + "\n]\n").getBytes(StandardCharsets.UTF_8));
        HclValue value = new Evaluator(functions).evaluate(body.attribute("x").value(), SCOPE);
        return JsonWriter.text(((HclValue.Sequence) value).items().get(0), new WorkBudget(Evaluator.STEPS_MAX));
    }

    private static String value(String expression) throws HclFault {
        return value(expression, Functions.withoutFiles());
    }

    /** With all numbers as doubles, which is how precisely Nomad prints them. */
    private static JsonNode rounded(String json) throws Exception {
        return MAPPER.readTree(json.replaceAll("(?<=[\\[:, ]|^)(-?\\d+)(?=[\\],}]|$)", "$1.0"));
    }

    @Test
    void hasTheValuesOfNomad() throws Exception {
        List<String> differences = new ArrayList<>();
        List<Case> cases =
                GoldenCases.read(ExpressionTest.class, "expressions.txt").cases();
        for (Case example : cases) {
            String value;
            try {
                value = value(example.input(), Functions.withFiles());
            } catch (HclFault fault) {
                value = "\"fault: " + fault.message().replace('"', '\'') + '"';
            }
            if (!rounded(example.expected()).equals(rounded(value))) {
                differences.add(example.input() + "=> " + value + " instead of " + example.expected());
            }
        }
        assertEquals(List.of(), differences);
        assertTrue(cases.size() > 500, "cases " + cases.size());
    }

    @Test
    void explainsEachMistake() throws Exception {
        List<String> differences = new ArrayList<>();
        for (Case example :
                GoldenCases.read(ExpressionTest.class, "mistakes.txt").cases()) {
            String message;
            try {
                message = "the value " + value(example.input(), Functions.withFiles());
            } catch (HclFault fault) {
                message = fault.place().line() - 1 + ":" + fault.place().column() + " " + fault.message();
            }
            if (!message.equals(example.expected())) {
                differences.add(example.input() + "=> " + message);
            }
        }
        assertEquals(List.of(), differences);
    }

    @Test
    void readsFilesOnlyWhereThatIsAllowed(@TempDir Path directory) throws Exception {
        Path inner = Files.createDirectories(directory.resolve("conf.d"));
        Files.writeString(inner.resolve("b.conf"), "b=é");
        Files.writeString(inner.resolve("a.conf"), "a");
        Files.writeString(directory.resolve("c.txt"), "c");
        String file = '"' + inner.resolve("b.conf").toString() + '"';
        Functions functions = Functions.withFiles();
        assertEquals("\"b=é\"", value("file(" + file + ")", functions));
        assertEquals("\"Yj3DqQ==\"", value("filebase64(" + file + ")", functions));
        assertEquals("[true,false]", value("[fileexists(" + file + "), fileexists(\"/no/such\")]", functions));
        for (String pattern : List.of("**/*.conf", "conf.d/*", "{conf.d,other}/?.conf")) {
            assertEquals(
                    "[\"conf.d/a.conf\",\"conf.d/b.conf\"]",
                    value("fileset(\"" + directory + "\", \"" + pattern + "\")", functions));
        }
        assertEquals("false", value("can(file(" + file + "))"));
        assertEquals("false", value("can(fileset(\"/\", \"*\"))"));
    }

    @Test
    void seesOnlyTheFilesThatCameWithTheText() throws Exception {
        Functions given = Functions.withGivenFiles(Map.of("./conf/a.tpl", "A", "conf/x/b.tpl", "B", "/etc/c.tpl", "C"));
        assertEquals("[\"A\"]", value("[for f in fileset(\"conf/\", \"*.tpl\") : file(\"conf/${f}\")]", given));
        assertEquals("[\"conf/a.tpl\",\"conf/x/b.tpl\"]", value("fileset(\".\", \"**\")", given));
        assertEquals("[\"etc/c.tpl\"]", value("fileset(\"/\", \"**\")", given));
        assertEquals("[true,false]", value("[fileexists(\"./conf/x/b.tpl\"), fileexists(\"/etc/passwd\")]", given));
        assertEquals("false", value("can(abspath(\"conf\"))", given));
    }

    /** The first hash is that of another implementation, so the verifier is no mere mirror of the library. */
    @Test
    void hashesPasswordsAsOthersDo() throws Exception {
        String foreign = "$2a$04$VPSOV7S18eN2KWGQMs/0R.bWEQkG.0NqFKuTtq2M4FcUz097XGcVa";
        for (String hash : List.of(foreign, value("bcrypt(\"x\", 4)").replace("\"", ""))) {
            assertTrue(BCrypt.verifyer().verify("x".toCharArray(), hash).verified, hash);
        }
    }

    @Test
    void hashesTheFirst72BytesOfAPassword() throws Exception {
        for (String password : List.of("", "x", "é".repeat(35) + "x", "é".repeat(36), "x" + "é".repeat(100))) {
            String hash = value("bcrypt(\"" + password + "\", 4)").replace("\"", "");
            byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
            byte[] counted = Arrays.copyOf(bytes, Math.min(72, bytes.length));

            assertTrue(hash.startsWith("$2a$04$"), hash);
            assertTrue(BCrypt.verifyer().verify(counted, hash.getBytes(StandardCharsets.US_ASCII)).verified, password);
        }
    }
}
