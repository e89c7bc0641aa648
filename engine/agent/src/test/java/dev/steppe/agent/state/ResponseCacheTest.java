package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.state.RegionState.Changes;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.agent.state.ResponseCache.Known;
import dev.steppe.state.TableIndexes;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ResponseCacheTest {
    private final ResponseCache cache = new ResponseCache();

    private static Known known(int byteCount) {
        Response response = new Response(200, "", Map.of(), Content.of(new byte[byteCount]));
        return new Known(3, Set.of(Table.SERVICES), 3, true, response, 5);
    }

    private static RegionState state(long jobs, long services) {
        return new RegionState(null, new Changes(TableIndexes.allAt(jobs), services));
    }

    private static ResponseCache.Key key(String request) {
        return new ResponseCache.Key(request, "management");
    }

    @Test
    void holdsUntilWhatItDependsOnChanges() {
        Known known = known(1);
        cache.keep(key("/v1/services?"), known);
        assertSame(known, cache.find(key("/v1/services?"), state(3, 3), true));
        assertSame(known, cache.find(key("/v1/services?"), state(9, 3), true), "a job has changed, but no service");
        assertNull(cache.find(key("/v1/services?"), state(9, 4), true));
        assertNull(cache.find(key("/v1/services?"), state(3, 3), false), "its headers name a leader");
        assertNull(cache.find(new ResponseCache.Key("/v1/services?", "others"), state(3, 3), true), "other rights");
        assertNull(cache.find(key("/v1/services?os=true"), state(3, 3), true));
    }

    @Test
    void sharesAnOutdatedResponseOnlyWithRequestsThatArrivedBeforeTheChange() {
        Known known = known(1);
        cache.keep(key("/v1/services?"), known);

        assertSame(known, cache.findSince(key("/v1/services?"), state(3, 6), true, 5));
        assertNull(cache.findSince(key("/v1/services?"), state(3, 6), true, 6));
        assertSame(known, cache.findSince(key("/v1/services?"), state(6, 3), true, 6), "no service has changed");
    }

    @Test
    void findsEqualRequestsThatWaitDifferently() {
        assertEquals("/v1/jobs?prefix=a&filter=b", ResponseCache.key("/v1/jobs", "prefix=a&filter=b"));
        assertEquals(
                "/v1/jobs?prefix=a&filter=b",
                ResponseCache.key("/v1/jobs", "index=7&prefix=a&stale&wait=5s&filter=b&region=east&region=east"));
        assertEquals("/v1/jobs?filter=index", ResponseCache.key("/v1/jobs", "filter=index"));
        assertEquals("/v1/jobs?", ResponseCache.key("/v1/jobs", "index=7"));
    }

    @Test
    void staysSmall() {
        cache.keep(key("huge"), known(33 << 20));
        assertNull(cache.find(key("huge"), state(3, 3), true));
        for (int i = 0; i < 5; i++) {
            cache.keep(key("large " + i), known(10 << 20));
        }
        assertNull(cache.find(key("large 0"), state(3, 3), true));
        assertNotNull(cache.find(key("large 4"), state(3, 3), true));
    }
}
