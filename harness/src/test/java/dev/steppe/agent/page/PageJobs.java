package dev.steppe.agent.page;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Job files whose allocations are healthy after a moment. */
final class PageJobs {
    /** Runs a script wherever it is taken for HTML. */
    static final String MARKUP = "<img/src=x/onerror=alert(1)>";

    private PageJobs() {}

    /** {@code blocks} are added to the job. */
    static String service(String id, int memoryMb, String blocks) {
        return """
                job "%s" {
                  %s
                  group "app" {
                    count = 3
                    update {
                      max_parallel      = 3
                      health_check      = "task_states"
                      min_healthy_time  = "50ms"
                      progress_deadline = "0"
                    }
                    task "main" {
                      driver = "raw_exec"
                      config { command = "/bin/true" }
                      resources { memory = %d }
                    }
                  }
                }
                """.formatted(id, blocks, memoryMb);
    }

    /** One region at a time. The first waits for an approval, and allocations in {@code failing} are unhealthy. */
    static String approved(String id, String failing, String... regions) {
        String list = Stream.of(regions)
                .map(region -> "region \"%s\" {\n meta { simulate = \"%s\" }\n}\n"
                        .formatted(region, region.equals(failing) ? "unhealthy" : "healthy"))
                .collect(Collectors.joining());
        return service(id, 64, """
                meta { steppe_strategy_approval = "first" }
                multiregion {
                  strategy { max_parallel = 1 }
                  %s
                }
                """.formatted(list));
    }
}
