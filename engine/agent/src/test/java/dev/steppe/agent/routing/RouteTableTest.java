package dev.steppe.agent.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.NullNode;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RouteTableTest {
    private final RouteTable table = new RouteTable(List.of(
            route("/v1/jobs"),
            route("/v1/job/{job}"),
            route("/v1/job/{job}/plan"),
            route("/v1/job/{job}/versions/{tag}/tag"),
            route("/v1/node/{id}"),
            route("/v1/node/pools")));

    private static Route route(String path) {
        return Route.report(path, "", void.class, call -> NullNode.getInstance());
    }

    private void assertFinds(String path, String route, String parameters) {
        RouteTable.Match match = table.find("GET", path);
        assertNotNull(match.route(), path);
        assertEquals(route + " " + parameters, match.route().path() + " " + match.parameters());
    }

    @Test
    void findsAJobWhateverCharactersItsIdHas() {
        assertFinds("/v1/job/web", "/v1/job/{job}", "{job=web}");
        assertFinds("/v1/job/a%2Fb", "/v1/job/{job}", "{job=a/b}");
        assertFinds("/v1/job/a%2Fplan", "/v1/job/{job}", "{job=a/plan}");
        assertFinds("/v1/job/a%2Fb/plan", "/v1/job/{job}/plan", "{job=a/b}");
        assertFinds("/v1/job/a/b/plan", "/v1/job/{job}/plan", "{job=a/b}");
        assertFinds("/v1/job/a/b", "/v1/job/{job}", "{job=a/b}");
        assertFinds("/v1/job/a+b%20c", "/v1/job/{job}", "{job=a+b c}");
        assertFinds("/v1/job/a/b/versions/v1/tag", "/v1/job/{job}/versions/{tag}/tag", "{job=a/b, tag=v1}");
    }

    @Test
    void prefersAWordToAParameter() {
        assertFinds("/v1/node/pools", "/v1/node/pools", "{}");
        assertFinds("/v1/node/x", "/v1/node/{id}", "{id=x}");
    }

    @Test
    void tellsAWrongMethodFromAnUnknownPath() {
        assertNull(table.find("DELETE", "/v1/jobs").route());
        assertTrue(table.find("DELETE", "/v1/jobs").isKnown());
        assertFalse(table.find("GET", "/v1/nothing").isKnown());
        assertFalse(table.find("GET", "/v1/job/").isKnown());
        assertFalse(table.find("GET", "/").isKnown());
    }
}
