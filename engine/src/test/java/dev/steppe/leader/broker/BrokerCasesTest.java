package dev.steppe.leader.broker;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the cases of {@code cases/broker.txt}, whose header explains the syntax. */
final class BrokerCasesTest {
    @TestFactory
    Stream<DynamicTest> playsEachCase() throws IOException {
        return CaseFile.tests("broker.txt", lines -> new Play().play(lines));
    }

    /** One case. */
    private static final class Play implements BrokerOutput {
        private final EvalBroker broker = new EvalBroker(BrokerConfig.DEFAULT, this);
        private final List<String> requests = new ArrayList<>();
        private final Map<Long, Evaluation> rows = new TreeMap<>();
        private final Map<Long, Lease> leases = new TreeMap<>();
        private final Map<Long, Long> staleTokens = new TreeMap<>();
        private long nowMs;

        void play(List<CaseLine> lines) {
            broker.lead(EvalBrokerTest.emptyView(1), nowMs);
            for (CaseLine line : lines) {
                switch (line.word(0)) {
                    case "eval" -> write(row(line, Status.PENDING));
                    case "blocked" -> write(row(line, Status.BLOCKED));
                    case "lease" -> lease(line);
                    case "answer" -> respond(line);
                    case "back" -> broker.nack(id(line), leases.get(id(line)).token(), nowMs);
                    case "stale" -> assertFalse(broker.nack(id(line), staleTokens.get(id(line)), nowMs), line.text());
                    case "extend" ->
                        broker.extend(id(line), leases.get(id(line)).token(), nowMs);
                    case "wake" -> broker.wake(id(line));
                    case "at" -> {
                        nowMs = id(line);
                        broker.advance(nowMs);
                    }
                    case "requests" -> {
                        line.check(String.join(", ", requests));
                        requests.clear();
                    }
                    case "counts" -> counts(line);
                    case "reset" -> broker.lead(EvalBrokerTest.emptyView(id(line)), nowMs);
                    default -> throw new IllegalArgumentException(line.text());
                }
            }
        }

        private void write(Evaluation row) {
            rows.put(row.id(), row);
            broker.observe(row, nowMs);
        }

        private void lease(CaseLine line) {
            Lease lease = broker.lease(nowMs);
            if (lease == null) {
                line.check("none");
                return;
            }
            long id = lease.evaluation().id();
            line.check(id + (line.expected().contains("@") ? " @" + lease.waitIndex() : ""));
            Lease before = leases.put(id, lease);
            if (before != null) {
                staleTokens.put(id, before.token());
            }
        }

        private void respond(CaseLine line) {
            Evaluation row = rows.get(id(line));
            long index = line.number("index", (int) row.modifyIndex() + 1);
            write(row.withStatus(Status.COMPLETE, line.number("snap", (int) row.modifyIndex()), List.of(), index));
        }

        private void counts(CaseLine line) {
            Map<String, Integer> counts = Map.of(
                    "ready", broker.readyCount(), "blocked", broker.blockedCount(), "tracked", broker.trackedCount());
            line.check(Stream.of(line.expected().split(" ", -1))
                    .map(count -> count.substring(0, count.indexOf('=')))
                    .map(name -> name + "=" + counts.get(name))
                    .collect(Collectors.joining(" ")));
        }

        private static long id(CaseLine line) {
            return Long.parseLong(line.word(1));
        }

        private static Evaluation row(CaseLine line, Status status) {
            String[] job = line.word(2).split("/", -1);
            long id = id(line);
            long index = line.number("index", (int) id);
            return new Evaluation(
                    id,
                    job.length == 1 ? JobKey.of(job[0]) : new JobKey(job[0], job[1]),
                    line.number("prio", 50),
                    Trigger.valueOf(line.text("trigger", "job-register")
                            .toUpperCase(Locale.ROOT)
                            .replace('-', '_')),
                    status,
                    line.number("wait", 0),
                    0,
                    line.number("snap", 0),
                    List.of(),
                    index,
                    index,
                    JobType.valueOf(line.text("type", "service").toUpperCase(Locale.ROOT)),
                    "",
                    Blockage.NONE);
        }

        @Override
        public void conclude(Evaluation evaluation, Status status) {
            requests.add(status + " " + evaluation.id());
        }

        @Override
        public void followUp(JobKey job, Trigger trigger, long waitUntilMs) {
            requests.add(trigger + " " + job.id());
        }
    }
}
