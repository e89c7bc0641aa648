package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.DevOptions;
import dev.steppe.cli.CommandRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A plan without moves, from the command line and the page. A real batch task has the only seat, which a service needs.
 */
@ExtendWith(PageRig.class)
@Tag("system")
final class KeptRoomPageTest {
    @TempDir
    private Path directory;

    private static String job(String id, String type, int seatCount) {
        return """
                job "%s" {
                  type = "%s"
                  group "g" {
                    task "t" {
                      driver = "raw_exec"
                      config {
                        command = "sleep"
                        args    = ["600"]
                      }
                      meta { %s }
                      resources {
                        cpu    = 10
                        memory = 32
                      }
                    }
                  }
                }
                """.formatted(id, type, seatCount == 0 ? "" : "steppe_limit_seats = " + seatCount);
    }

    private static CommandRun steppe(Site site, String line) {
        return CommandRun.of(line.split(" "), "--address=" + site.url("")).endedWith(0);
    }

    private static void keepsAJobOutUntilTheCancellation(Site site, String id) throws Exception {
        site.run(job(id, "service", 0));
        site.api().await("/v1/queue", queue -> queue.findValuesAsText("JobID").contains(id));

        steppe(site, "operator rebalance --cancel");

        site.api().await("/v1/job/" + id + "/allocations", rows -> rows.size() == 1);
    }

    @Test
    void keepsTheNodeForTheService(Page page) throws Exception {
        try (Site site = Site.start(new DevOptions(List.of("east"), true, 0, 0, directory))) {
            steppe(site, "operator limit seats 1");
            site.run(job("sum", "batch", 1));
            site.api().await("/v1/job/sum/allocations", rows -> rows.size() == 1);
            site.run(job("db", "service", 1));

            String shown = steppe(site, "operator rebalance room db").out().strip();
            assertTrue(shown.contains("once batch work has ended") && shown.contains("to keep the room"), shown);
            String planId = shown.substring(shown.lastIndexOf(' ') + 1);
            assertTrue(steppe(site, "operator rebalance room db --apply " + planId)
                    .out()
                    .contains("the room is kept"));
            keepsAJobOutUntilTheCancellation(site, "first");

            page.open(site.url("/ui/clients"));
            page.click("Rebalance");
            page.await("document.querySelector('select[name=Goal]')");
            page.eval("((choice) => { choice.value = 'room'; choice.dispatchEvent(new Event('change')); })"
                    + "(document.querySelector('select[name=Goal]'))");
            page.type("input[name=JobID]", "db");
            page.click("Plan");
            page.click("Keep the room");
            page.confirm("Keep the room");
            page.awaitText("The room is kept");
            page.leave();
            keepsAJobOutUntilTheCancellation(site, "second");
        }
    }
}
