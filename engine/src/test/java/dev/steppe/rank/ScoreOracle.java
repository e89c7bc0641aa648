package dev.steppe.rank;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A second, direct implementation of {@code engine/docs/reference/scoring.md}: in floating point, without caches or
 * columns.
 */
final class ScoreOracle {
    private final Wish request;
    private final ProposedState proposal;
    private final PlainReading reading = new PlainReading();

    ScoreOracle(Wish wanted, ProposedState proposal) {
        this.request = wanted;
        this.proposal = proposal;
    }

    /** The score of a node, 1 = 1,000,000 millionths; null if the request does not fit. */
    @Nullable
    Double on(NodeRow row) {
        Resources capacity = row.node().capacity();
        Resources used = request.group().resources();
        int siblings = 0;
        for (Allocation allocation : proposal.liveOn(row.ordinal())) {
            used = used.plus(allocation.resources());
            siblings += isSibling(allocation) ? 1 : 0;
        }
        if (used.cpuMhz() > capacity.cpuMhz()
                || used.memoryMb() > capacity.memoryMb()
                || used.diskMb() > capacity.diskMb()) {
            return null;
        }
        List<Double> terms = new ArrayList<>();
        double powers = Math.pow(10, 1 - (double) used.cpuMhz() / capacity.cpuMhz())
                + Math.pow(10, 1 - (double) used.memoryMb() / capacity.memoryMb());
        boolean isSpreading = request.config().algorithm() == Algorithm.SPREAD;
        terms.add(Math.max(0, Math.min(18, isSpreading ? powers - 2 : 20 - powers)) / 18);
        if (siblings > 0) {
            terms.add(-(siblings + 1.0) / request.group().count());
        }
        if (request.where().penalised().contains(row.node().id())) {
            terms.add(-1.0);
        }
        List<Affinity> affinities = request.group().preferences().affinities();
        if (!affinities.isEmpty()) {
            double held = 0;
            double all = 0;
            for (Affinity affinity : affinities) {
                held += reading.condition(affinity.condition()).test(row.node()) ? affinity.weight() : 0;
                all += Math.abs(affinity.weight());
            }
            terms.add(held / all);
        }
        double spread = spread(row.node());
        if (Math.abs(spread) > 1e-12) {
            terms.add(spread);
        }
        return terms.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
    }

    private boolean isSibling(Allocation allocation) {
        return allocation.slot().job().equals(request.version().key())
                && allocation.slot().group().equals(request.group().name());
    }

    private double spread(Node node) {
        double sum = 0;
        double weights = request.group().preferences().spreads().stream()
                .mapToInt(Spread::weight)
                .sum();
        for (Spread spread : request.group().preferences().spreads()) {
            String value = reading.target(spread.attribute()).on(node);
            Map<String, Integer> used = used(spread);
            if (value == null) {
                sum -= 1;
            } else if (spread.shares().isEmpty()) {
                sum += even(value, used);
            } else {
                sum += targeted(value, spread, used, spread.weight() / weights);
            }
        }
        return sum;
    }

    private Map<String, Integer> used(Spread spread) {
        Map<String, Integer> used = new HashMap<>();
        for (Allocation allocation :
                proposal.view().allocationsOfJob(request.version().key())) {
            if (isSibling(allocation) && !allocation.isTerminal()) {
                count(used, spread, allocation, 0);
            }
        }
        for (Allocation allocation : proposal.liveOf(request.version().key())) {
            if (isSibling(allocation)) {
                count(used, spread, allocation, 1);
            }
        }
        return used;
    }

    private void count(Map<String, Integer> used, Spread spread, Allocation allocation, int more) {
        NodeRow row = proposal.view().node(allocation.nodeId());
        String value = row == null ? null : reading.target(spread.attribute()).on(row.node());
        if (value != null) {
            used.merge(value, more, Integer::sum);
        }
    }

    private static double even(String value, Map<String, Integer> used) {
        if (used.isEmpty()) {
            return 0;
        }
        int there = used.getOrDefault(value, 0);
        double least = used.values().stream().mapToInt(Integer::intValue).min().orElseThrow();
        double most = used.values().stream().mapToInt(Integer::intValue).max().orElseThrow();
        if (there != least) {
            return least == 0 ? -1 : (least - there) / least;
        }
        if (least == most) {
            return -1;
        }
        return least == 0 ? 1 : (most - least) / least;
    }

    private double targeted(String value, Spread spread, Map<String, Integer> used, double weight) {
        Map<String, Double> wanted = new HashMap<>();
        double sum = 0;
        for (Spread.Share share : spread.shares()) {
            double count = share.percent() / 100.0 * request.group().count();
            wanted.put(share.value(), count);
            sum += count;
        }
        if (sum > 0 && sum < request.group().count() - 1e-9) {
            wanted.put("*", request.group().count() - sum);
        }
        Map<String, Integer> folded = new HashMap<>();
        used.forEach((actual, count) -> folded.merge(wanted.containsKey(actual) ? actual : "*", count, Integer::sum));
        double lowest = -1;
        for (Map.Entry<String, Double> entry : wanted.entrySet()) {
            if (entry.getValue() > 0) {
                lowest = Math.min(lowest, boost(entry.getValue(), folded.getOrDefault(entry.getKey(), 0), weight));
            }
        }
        String key = wanted.containsKey(value) ? value : "*";
        Double count = wanted.get(key);
        if (count == null) {
            return -1;
        }
        return count == 0 ? lowest : boost(count, folded.getOrDefault(key, 0), weight);
    }

    private static double boost(double wanted, int used, double weight) {
        return (wanted - (used + 1)) / wanted * weight;
    }
}
