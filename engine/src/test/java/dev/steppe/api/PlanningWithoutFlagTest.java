package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

/** The manual promises that planning needs no JVM flag, so it must not reach Agrona's buffers. */
final class PlanningWithoutFlagTest {
    @Test
    void plansBatchWorkWithoutUnsafe() throws ReflectiveOperationException {
        Class<?> program = new WithoutUnsafe().loadClass(Program.class.getName());
        assertEquals(2, ((IntSupplier) program.getConstructor().newInstance()).getAsInt());
    }

    public static final class Program implements IntSupplier {
        @Override
        public int getAsInt() {
            Task task = Task.of("t", "own", Resources.cores(1).memoryGib(1)).withLimit("licence", 1);
            Job running = Job.batch("running", TaskGroup.of("g", 2, task));
            List<Job> more = List.of(
                    running,
                    Job.batch("new", TaskGroup.of("g", 1, task)),
                    Job.batch("empty", TaskGroup.of("g", 0, task)));
            return Planning.builder(List.of(
                            Node.of("n", "dc1", Resources.cores(8).memoryGib(8).diskGib(8))))
                    .limit("licence", 8)
                    .running(List.of(Assignment.of(running, "g", 0, "n")))
                    .build()
                    .place(more)
                    .assignments()
                    .size();
        }
    }

    /** Loads Steppe and Agrona anew, apart from the class that needs the flag. */
    private static final class WithoutUnsafe extends ClassLoader {
        WithoutUnsafe() {
            super(PlanningWithoutFlagTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.equals("org.agrona.UnsafeApi")) {
                throw new ClassNotFoundException(name + " needs a JVM flag");
            } else if (!name.startsWith("dev.steppe.") && !name.startsWith("org.agrona.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
