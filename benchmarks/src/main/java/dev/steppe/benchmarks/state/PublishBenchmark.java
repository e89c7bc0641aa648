package dev.steppe.benchmarks.state;

import dev.steppe.benchmarks.baseline.PageCopyLoop;
import dev.steppe.benchmarks.fixture.Costs;
import dev.steppe.state.StateView;
import dev.steppe.state.page.PageCopies;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.BenchmarkParams;

/**
 * The cost of writing 1,024 placements to the state and of publishing the resulting view. Workload: {@link BatchWorld}.
 * Baseline: a copy of as many bytes as the batch copies.
 *
 * <p>{@code java -jar benchmarks/target/benchmarks.jar PublishBenchmark}
 */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 40)
@Measurement(iterations = 40)
@Fork(3)
public class PublishBenchmark {
    /** A batch that is written but not yet published. */
    @State(Scope.Thread)
    public static class WrittenBatch extends BatchWorld {
        @Override
        public void turnOver() {
            super.turnOver();
            placeAll();
        }
    }

    /** As many byte pages as a batch copies. */
    @State(Scope.Thread)
    public static class Pages extends BatchWorld {
        private PageCopyLoop loop = new PageCopyLoop(0, 0);

        @Override
        public void load() {
            super.load();
            turnOver();
            PageCopies copies = placeAndPublish();
            loop = new PageCopyLoop((int) copies.pageCount(), (int) (copies.bytes() / copies.pageCount()));
        }
    }

    /** What a batch copies; see {@link Costs}. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Copied {
        public double copiedPages;
        public double copiedBytes;
    }

    /** 1,024 rows and the view: the cost of an entry full of plans, without verification. */
    @Benchmark
    public StateView placesAndPublishes(
            BatchWorld world, Copied copied, Costs.Allocated allocated, BenchmarkParams run) {
        PageCopies before = world.view().copies();
        allocated.measure(1, world::placeAndPublish);
        PageCopies copies = world.view().copies().since(before);
        copied.copiedPages = copies.pageCount() * Costs.share(run);
        copied.copiedBytes = copies.bytes() * Costs.share(run);
        return world.view();
    }

    /** The view and its journal alone. */
    @Benchmark
    public StateView publishes(WrittenBatch written) {
        return written.publish();
    }

    /** The copy alone. */
    @Benchmark
    public byte[][] copiesAsManyBytes(Pages pages) {
        return pages.loop.copy();
    }
}
