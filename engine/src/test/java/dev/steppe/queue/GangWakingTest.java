package dev.steppe.queue;

import static dev.steppe.queue.QueueActions.submit;
import static dev.steppe.queue.QueueWorld.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.queue.QueueActions.Group;
import dev.steppe.queue.QueueActions.Need;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When the queue treats a job as a gang, and how often it wakes one that cannot start. */
final class GangWakingTest {
    private final QueueWorld world = new QueueWorld();

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void restsBesideAReservationThatAwaitsAStaticPort() {
        Group port = new Group(1, 1, 0, Need.PORT);
        QueueActions.reserve(0, true).apply(world);
        world.register(1, 8);
        world.run(batch("short", 1, 1));
        submit("default", "first", 50, false, 0, new Group(1, 5, 0, Need.PORT))
                .apply(world)
                .settle();
        submit("default", "second", 55, false, 0, new Group(1, 4, 0, Need.NOTHING), port)
                .apply(world)
                .settle();
        submit("default", "gang", 50, true, 0, new Group(1, 1, 0, Need.NOTHING), port)
                .apply(world)
                .settle();

        world.finish("short");

        assertEquals(Set.of("first"), world.running());
    }

    /** During a canary, the replacements are of the first version. */
    @Test
    void wakesAJobThatIsNoGangAnyMoreForOneReplacementOfTheGang() {
        world.register(3, 4);
        world.run(web(3).withAllAtOnce(true));
        world.register(QueueWorld.node("canary", 1));
        world.run(web(1));
        QueueActions.lose("n1").apply(world);
        QueueActions.lose("n2").apply(world).settle();
        assertEquals(2, world.live("web").size());

        world.register(QueueWorld.node("spare", 4));
        world.settle();

        assertEquals(3, world.live("web").size());
    }

    private static Job web(int cores) {
        Job job = batch("web", 3, cores).withType(JobType.SERVICE);
        TaskGroup group = job.groups().get(0);
        return job.withGroups(List.of(group.withUpdate(Update.DEFAULT.withCanary(1, false))));
    }
}
