package dev.steppe.agent.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class InputCheckTest {
    private static final Route ROUTE = Route.report("/v1/job/{job}", "", void.class, call -> NullNode.getInstance())
            .with("purge")
            .reading(
                    Field.ofPath("JobID", "job"),
                    Field.flag("Stable"),
                    Field.object("Meta"),
                    Field.object("Drain", Field.number("Deadline")),
                    Field.list("Modes", Field.text("Access")),
                    Field.warned("Override", "there are no policies"),
                    Field.computed("CreateIndex"));

    private static InputCheck.Passed check(String query, String body) {
        return InputCheck.of(ROUTE, Map.of("job", "web"), Query.of(query), Content.of(body.replace('\'', '"')));
    }

    private static String refusal(String query, String body) {
        RequestRefused refusal = assertThrows(RequestRefused.class, () -> check(query, body));
        assertEquals(400, refusal.status());
        return String.valueOf(refusal.getMessage()).replace("GET /v1/job/{job} does not support ", "");
    }

    @Test
    void rejectsWhatTheRouteDoesNotRead() {
        assertEquals("the parameter purgs; did you mean purge?", refusal("purgs=true", ""));
        assertEquals("the parameter global; leave it out", refusal("global", ""));
        assertEquals("the parameter global; leave it out", refusal("global=false&global=true", ""));
        assertEquals("the field Force; leave it out", refusal("", "{'Force': true}"));
        assertEquals("the field Force; leave it out", refusal("", "/* a */ {'Meta': {'a': 1,}, 'Force': [{'a': 1}]}"));
        assertEquals("the field Drain.Force; leave it out", refusal("", "{'Drain': {'Deadline': 1, 'Force': 2}}"));
        assertEquals("the field Modes.Force; leave it out", refusal("", "{'Modes': [{}, {'Force': 'x'}]}"));
    }

    @Test
    void passesZeroValuesAndWhatClientsAddToEveryRequest() {
        InputCheck.Passed passed = check(
                "a=&b=0&c=False&region=r&namespace=n&wait=1s&stale&pretty",
                "{'A': null, 'B': '', 'C': 0, 'D': false, 'E': [], 'F': {'G': '0s'}, 'Override': false, 'Stable': null,"
                        + " 'CreateIndex': 7, 'SecretID': 's', 'Region': 'global', 'JobID': 'web', 'Meta': {'x': 1}}");
        assertEquals(List.of(), passed.warnings());
        assertEquals("r", passed.query().text("region"));
        assertEquals(List.of(), check("", "a=form").warnings());
    }

    @Test
    void rejectsAValueOfAnotherType() {
        assertEquals("Stable must be true or false", refusal("", "{'Stable': 'yes'}"));
        assertEquals("Drain.Deadline must be a whole number", refusal("", "{'Drain': {'Deadline': '1h'}}"));
        assertEquals("Modes must be a list of objects", refusal("", "{'Modes': ['a']}"));
    }

    @Test
    void rejectsABodyThatContradictsThePathOrTheQuery() {
        assertEquals("JobID does not match web in the path: write the same in both", refusal("", "{'JobID': 'db'}"));
        assertEquals(
                "Namespace in the body and namespace in the query differ: leave one out",
                refusal("namespace=a", "{'Namespace': 'b'}"));
    }

    @Test
    void takesRegionAndNamespaceFromTheBody() {
        Query query = check("", "{'Region': 'west', 'Namespace': 'shop'}").query();
        assertEquals("west shop", query.text("region") + " " + query.namespace());
    }

    @Test
    void warnsOfAFieldWithoutAnEffect() {
        assertEquals(
                List.of("Override has no effect: there are no policies"),
                check("", "{'Override': true}").warnings());
    }

    @Test
    void readsFieldsInAnyCase() throws IOException {
        String body = "{\"meta\":{\"stable\":1},\"drain\":{\"DEADLINE\":1},\"modes\":[{\"access\":\"r\"}]}";
        assertEquals(List.of(), check("", body).warnings());
        assertEquals(
                "{\"Meta\":{\"stable\":1},\"Drain\":{\"Deadline\":1},\"Modes\":[{\"Access\":\"r\"}]}",
                ROUTE.inputs().respell(Call.parsed(Content.of(body).bytes())).toString());
    }
}
