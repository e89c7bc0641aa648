package builds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.*;

import dev.steppe.api.*;
import dev.steppe.micrometer.EngineMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.test.context.bean.override.convention.TestBean;
import org.springframework.test.web.servlet.*;

@SpringBootTest
@AutoConfigureMockMvc
class BuildServiceTest {
    private static volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");

    @Autowired Engine engine;
    @Autowired MockMvc http;
    @TestBean EngineConfig engineConfig;

    static EngineConfig engineConfig() {
        return EngineConfig.builder().inMemory().clock(() -> now).threads(EngineThreads.INVOKED).build();
    }

    @Test
    void repeatsAFailedBuildAfterItsDelay(@Autowired EngineMetrics meters, @Autowired MeterRegistry registry)
            throws Exception {
        send(put("/runners/r1?slots=1"));
        send(put("/builds/first"));
        send(put("/builds/second"));
        assertEquals("[\"first\"]", send(get("/runners/r1")));
        meters.refresh();
        assertEquals(1, registry.get("steppe.queue.allocations").gauge().value());

        send(post("/runners/r1/first?exit=2"));
        assertEquals("[]", send(get("/runners/r1"))); // The slot is kept for the next attempt.

        now = now.plusSeconds(10);
        engine.runUntilIdle();
        assertEquals("[\"first\"]", send(get("/runners/r1")));

        send(post("/runners/r1/first?exit=0"));
        assertEquals("\"SUCCEEDED\"", send(get("/builds/first")));
        assertEquals("[\"second\"]", send(get("/runners/r1")));
    }

    private String send(RequestBuilder request) throws Exception {
        MvcResult result = http.perform(request).andReturn();
        engine.runUntilIdle();
        return result.getResponse().getContentAsString();
    }
}
