package dev.steppe.client.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a driver may do with the options of a task. */
final class TaskOptionsTest {
    @Test
    void aDriverMayPutItsCommandBeforeTheArguments() throws DriverFault {
        List<String> words = TaskOptions.of(Map.of("args", List.of("-l"))).texts("args");

        words.addFirst("ls");

        assertEquals(List.of("ls", "-l"), words);
    }
}
