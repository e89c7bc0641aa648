package dev.steppe.hcl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration files, as later parts of the program read them. */
final class HclDocumentTest {
    private static final String HCL = """
            name = "node-1"
            ports { http = 4646, "rpc" = "4647" }
            server {
              enabled = true
              retry_join = ["10.0.0.1", "10.0.0.2"]
              heartbeat_grace = "1m30s"
            }
            client {
              options = { "driver.raw_exec.enable" = "1" }
              host_volume "data" {
                path = "/srv/data"
              }
              host_volume "logs" { path = "/srv/logs" }
            }
            """;
    private static final String JSON = """
            {
              "name": "node-1",
              "ports": {"http": 4646, "rpc": "4647"},
              "server": [{"enabled": true, "retry_join": ["10.0.0.1", "10.0.0.2"], "heartbeat_grace": "1m30s"}],
              "client": {
                "options": {"driver.raw_exec.enable": "1"},
                "host_volume": {"data": {"path": "/srv/data"}, "logs": {"path": "/srv/logs"}}
              }
            }
            """;

    private static HclDocument document(String text) {
        return HclDocument.parse("agent.hcl", text.getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> messages(HclDocument document) {
        return document.problems().stream().map(HclProblem::text).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {HCL, JSON})
    void readsSettingsOfBothForms(String text) {
        HclDocument document = document(text);
        HclSection root = document.root();
        assertEquals("node-1", root.text("name", ""));
        assertEquals(4646, root.section("ports").whole("http", 1, 65_535, 0));
        assertEquals(4647, root.section("ports").whole("rpc", 1, 65_535, 0));
        HclSection server = root.section("server");
        assertTrue(server.flag("enabled", false));
        assertEquals(List.of("10.0.0.1", "10.0.0.2"), server.texts("retry_join"));
        assertEquals(90_000, server.timeMs("heartbeat_grace", 0));
        HclSection client = root.section("client");
        assertEquals(Map.of("driver.raw_exec.enable", "1"), client.textMap("options"));
        assertEquals(
                List.of("data /srv/data", "logs /srv/logs"),
                client.labelled("host_volume").stream()
                        .map(volume -> volume.labels().get(0) + " " + volume.text("path", ""))
                        .toList());
        assertEquals("agent.hcl:" + (text.equals(HCL) ? 1 : 2), root.source("name"));
        assertEquals(List.of(), messages(document));
    }

    /** The values are those that Nomad 1.11 shows for the same file. A tilde stands for a line break. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            meta = { a.b = "1" }                    | {a.b=1}
            meta { a.b.c = "1" }                    | {a.b.c=1}
            meta = { a.1 = "x", rack-a.b_c = "y" }  | {a.1=x, rack-a.b_c=y}
            meta = { a = "1" b = "2" }              | {a=1, b=2}
            meta { a = "1" a = "2" }                | {a=2}
            meta = { a = "1", a = "2" }             | {a=2}
            "meta" = { "a" = "1" }                  | {a=1}
            meta~{~a = "1"~}                        | {a=1}
            meta { a =~"1" }                        | {a=1}
            meta = { a~=~"1" }                      | {a=1}
            meta { a = "${HOME}" }                  | {a=${HOME}}
            meta { a = "x${attr.y}z" }              | {a=x${attr.y}z}
            meta { a = "%{b}" }                     | {a=%{b}}
            meta { a = "${f("x")}" }                | {a=${f("x")}}
            meta { a = "\\x41" }                    | {a=A}
            meta { a = 0x10 b = 010 c = 1.50 }      | {a=0x10, b=010, c=1.50}
            meta { a = -3 b = 1e3 c = true }        | {a=-3, b=1e3, c=true}
            meta { a = <<E~x ${y} %{z}~E~}          | {a=x ${y} %{z}~}
            meta = { for = "1" }                    | {for=1}
            """)
    void readsMapsInTheFirstVersionOfTheLanguage(String text, String expected) {
        HclDocument document = document(text.replace('~', '\n'));
        assertEquals(
                expected.replace('~', '\n'), document.root().flatMap("meta").toString());
        assertEquals(List.of(), messages(document));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "client { volume v.w { port = 0x10 on = 1 } }",
                "client { volume { v.w { port = 16 on = \"True\" } } }",
                "client = { volume \"v.w\" { port = 16, on = \"1\" } }",
                "client\n{ volume \"v.w\"\n{ port = \"16\" on = true } }"
            })
    void readsBlocksInTheFirstVersionOfTheLanguage(String text) {
        HclDocument document = document(text);
        HclSection volume = document.root().section("client").labelled("volume").get(0);
        assertEquals(List.of("v.w"), volume.labels());
        assertEquals(16, volume.whole("port", 1, 99, 0));
        assertTrue(volume.flag("on", false));
        assertEquals(List.of(), messages(document));
    }

    @Test
    void constantTemplatesAndLoopsKeepTheirValues() {
        HclSection root = document("a = \"$${b} ${1 + 1}\"\nc = [for n in [1] : \"x${n}\"]")
                .root();
        assertEquals("${b} 2", root.text("a", ""));
        assertEquals(List.of("x1"), root.texts("c"));
    }

    @Test
    void refusesASettingThatIsSetTwice() {
        HclDocument document = document("a = 1\na = 2");
        document.root().text("a", "");
        assertEquals(List.of("agent.hcl: a is set twice; remove one of them (line 2, column 1)"), messages(document));
    }

    @Test
    void absentSettingsHaveTheGivenValue() {
        HclSection root = document("").root();
        assertFalse(root.has("server"));
        assertEquals("x", root.text("name", "x"));
        assertEquals(5, root.section("server").section("raft").whole("port", 1, 9, 5));
        assertEquals(List.of(), root.texts("list"));
        assertEquals("", root.source("name"));
    }

    @Test
    void reportsUnknownAndWrongSettings() {
        HclDocument document = document("""
                datacentre = "x"
                server {
                  enabled = "maybe"
                  enabeld = true
                }
                server { }
                ports {
                  http = 70000
                  rpc = foo
                }
                clinet { }
                """);
        HclSection root = document.root();
        root.text("datacenter", "");
        root.section("server").flag("enabled", false);
        root.section("client");
        HclSection ports = root.section("ports");
        ports.whole("http", 1, 65_535, 0);
        ports.whole("rpc", 1, 65_535, 0);
        ports.problem("http", "is taken; choose another one");
        assertEquals(
                List.of(
                        "agent.hcl: The file has no setting datacentre; did you mean datacenter? (line 1, column 1)",
                        "agent.hcl: server.enabled is \"maybe\"; it must be true or false (line 3, column 13)",
                        "agent.hcl: server has no setting enabeld; did you mean enabled? (line 4, column 3)",
                        "agent.hcl: server stands here twice; put all into one (line 6, column 1)",
                        "agent.hcl: ports.http is 70000; it must be a whole number from 1 to 65535 (line 8, column 10)",
                        "agent.hcl: ports.http is taken; choose another one (line 8, column 10)",
                        "agent.hcl: ports.rpc: foo is a name, and only constants may stand here; write a text in quotes,"
                                + " and $${ for the characters ${ (line 9, column 9)",
                        "agent.hcl: The file has no setting clinet; did you mean client? (line 11, column 1)"),
                messages(document));
    }

    @Test
    void reportsBrokenSyntax() {
        assertEquals(
                List.of("agent.hcl: The block server has no closing brace; add a } (line 1, column 1)"),
                messages(document("server {\n")));
    }
}
