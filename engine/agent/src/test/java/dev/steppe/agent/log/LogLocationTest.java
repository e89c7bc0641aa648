package dev.steppe.agent.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class LogLocationTest {
    @Test
    void namesTheWriterOfALineOnRequest() {
        List<LogLine> lines = new CopyOnWriteArrayList<>();
        Runnable end = AgentLog.follow(Level.INFO, lines::add);
        try {
            System.getLogger("dev.steppe").log(Level.INFO, "located");
        } finally {
            end.run();
        }
        LogLine located = lines.stream()
                .filter(line -> line.message().equals("located"))
                .findFirst()
                .orElseThrow();
        String location = LogLocationTest.class.getName() + ".namesTheWriterOfALineOnRequest";
        assertTrue(located.text(true).endsWith(location + ": agent: located"), located.text(true));
        assertTrue(located.json(true).contains("\"@caller\":\"" + location + "\""), located.json(true));
        assertFalse(located.text().contains(location));
    }
}
