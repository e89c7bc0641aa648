package dev.steppe.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

/** Jobs that belong together: the children of a parent, and the jobs of a template. */
final class JobFamiliesTest {
    private static final List<String> PARENT_IDS = List.of("", "a", "b");
    private static final List<String> NAMESPACES = List.of("default", "other");

    @Property(tries = 10, shrinking = ShrinkingMode.OFF)
    void findsTheChildrenThatAScanFindsInEveryView(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        StateStore store = new StateStore();
        List<StateView> views = new ArrayList<>();
        for (int index = 1; index <= 600; index++) {
            JobKey key = new JobKey(NAMESPACES.get(random.nextInt(2)), "job-" + random.nextInt(20));
            boolean isShrinking = index / 100 % 2 == 1;
            if (random.nextInt(10) < (isShrinking ? 9 : 2)) {
                store.tx().purgeJob(key);
            } else {
                Job job = StateSamples.job("any", 1, 1)
                        .named(key, key.id())
                        .withLineage(new Lineage(null, null, PARENT_IDS.get(random.nextInt(3)), false));
                store.tx().putJob(StateSamples.version(job, index, index));
                if (random.nextInt(4) == 0) { // It keeps the job's row number beyond a purge.
                    store.tx().putEvaluation(StateSamples.evaluation(index, 0, key));
                }
            }
            checkChildren(store.tx());
            if (random.nextInt(5) == 0) {
                views.add(store.commit(index, index));
            }
        }
        views.forEach(JobFamiliesTest::checkChildren);
        checkChildren(StateLoader.of(store.view()).tx());
    }

    private static void checkChildren(StateReads state) {
        List<JobVersion> jobs = new ArrayList<>();
        state.forEachJob(jobs::add);
        for (String namespace : NAMESPACES) {
            for (String parentId : List.of("a", "b")) {
                List<JobVersion> scanned = jobs.stream()
                        .filter(job -> job.key().namespace().equals(namespace)
                                && job.spec().lineage().parentId().equals(parentId))
                        .toList();
                List<JobVersion> found = new ArrayList<>(state.childrenOf(new JobKey(namespace, parentId)));
                found.sort(Comparator.comparing(JobVersion::key));
                assertEquals(scanned, found);
            }
        }
    }

    @Test
    void restoresJobsWithTheirOwnMetaPayloadAndLineageAsOneTemplate() throws Exception {
        Job child = StateSamples.job("child", 1, 100)
                .withMeta(new TreeMap<>(Map.of("item", "7")))
                .withOpaque(Opaque.of("{\"Payload\":\"eA==\"}"))
                .withLineage(new Lineage(null, null, "first", true));
        List<Job> jobs = List.of(StateSamples.job("first", 1, 100), child, StateSamples.job("larger", 2, 100));
        StateStore store = new StateStore();
        jobs.forEach(job -> store.tx().putJob(StateSamples.version(job, 0, 1)));
        byte[] image = ImageBytes.of(new StateImage(store.commit(1, 1)));
        StateTx state = new StateImageReader(ImageBytes.source(image, image.length))
                .read()
                .tx();
        List<Job> restored = jobs.stream()
                .map(job -> Objects.requireNonNull(state.job(job.key())).spec())
                .toList();
        assertEquals(jobs, restored);
        assertTrue(restored.get(1).hasTemplateOf(restored.get(0)));
    }
}
