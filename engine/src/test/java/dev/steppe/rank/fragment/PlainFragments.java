package dev.steppe.rank.fragment;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.FitScore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The definition of the policy {@code fgd}, implemented request by request in floating point, for nodes with one device
 * group and groups with one device request.
 */
final class PlainFragments {
    private final StateView view;
    private final List<DeviceAsk> requests = new ArrayList<>(); // one entry for each allocation that requests it
    private double cpuEach;
    private double memoryEach;

    PlainFragments(StateView view) {
        this.view = view;
        double cpu = 0;
        double memory = 0;
        long thousandths = 0; // an integer, as sums of thousandths are inexact in floating point
        int counted = view.jobCount() == 0 ? 0 : 1;
        while (counted > 0 && counted * 4 <= view.jobCount()) {
            counted *= 4;
        }
        for (JobVersion job : view.jobsBetween(0, counted)) {
            TaskGroup group = job.spec().groups().get(0);
            DeviceAsk request = requestOf(group);
            for (int k = 0; request != null && k < group.count(); k++) {
                requests.add(request);
                cpu += group.resources().cpuMhz();
                memory += group.resources().memoryMb();
                thousandths += Math.round(1_000 * amount(request));
            }
        }
        // Integers, as documented for amounts.
        cpuEach = Math.max(1, Math.floor(1_000 * cpu / thousandths));
        memoryEach = Math.max(1, Math.floor(1_000 * memory / thousandths));
    }

    private static @Nullable DeviceAsk requestOf(TaskGroup group) {
        for (Task task : group.tasks()) {
            if (!task.needs().devices().isEmpty()) {
                return task.needs().devices().get(0);
            }
        }
        return null;
    }

    private static double amount(DeviceAsk request) {
        return request.thousandths() > 0 ? request.thousandths() / 1_000.0 : request.count();
    }

    /** The expected term; NaN if the request does not fit. */
    double term(int ordinal, TaskGroup group) {
        Node node = view.nodeAt(ordinal).node();
        List<Double> free = free(node, ordinal);
        String type = node.equipment().devices().isEmpty()
                ? ""
                : node.equipment().devices().get(0).type();
        DeviceAsk request = requestOf(group);
        List<Double> left =
                request == null ? free : without(free, request.name().equals(type) ? request : null);
        Resources amounts = group.resources();
        double cpu = view.freeCpuMhz(ordinal);
        double memory = view.freeMemoryMb(ordinal);
        if (left == null || cpu < amounts.cpuMhz() || memory < amounts.memoryMb()) {
            return Double.NaN;
        }
        double fullness = FitScore.of(
                        (int) cpu - amounts.cpuMhz(),
                        node.capacity().cpuMhz(),
                        (int) memory - amounts.memoryMb(),
                        node.capacity().memoryMb())
                / 1e6;
        double spoilt = waste(left, type, cpu - amounts.cpuMhz(), memory - amounts.memoryMb())
                - waste(free, type, cpu, memory)
                + (sum(free) - sum(left)) * price(type);
        return request == null
                ? 1e6 * (fullness - bounded(10 * spoilt))
                : 1e6 * (1 - bounded(spoilt - fullness / 20)) / 2;
    }

    private static double bounded(double x) {
        return x / (1 + Math.abs(x));
    }

    private static double sum(List<Double> parts) {
        return parts.stream().mapToDouble(part -> part).sum();
    }

    private List<Double> free(Node node, int ordinal) {
        List<Double> free = new ArrayList<>();
        for (DeviceGroup group : node.equipment().devices()) {
            for (DeviceGroup.Instance instance : group.instances()) {
                double part = instance.healthy() ? 1 : 0;
                for (Allocation live : view.liveAllocationsOn(ordinal)) {
                    for (Held.Device held : live.held().devices()) {
                        boolean isIt = held.instances().contains(instance.id());
                        part -= !isIt ? 0 : held.thousandths() == 0 ? 1 : held.thousandths() / 1_000.0;
                    }
                }
                free.add(Math.round(part * 1_000) / 1_000.0);
            }
        }
        return free;
    }

    /**
     * The free devices after taking a fraction of the fullest device that has it free, or whole devices; null if there
     * are too few.
     */
    private static @Nullable List<Double> without(List<Double> free, @Nullable DeviceAsk request) {
        List<Double> left = new ArrayList<>(free);
        if (request != null && request.thousandths() > 0) {
            double share = amount(request);
            double fullest = free.stream()
                    .filter(part -> part >= share)
                    .min(Double::compare)
                    .orElse(-1.0);
            if (fullest < 0) {
                return null;
            }
            left.set(free.indexOf(fullest), Math.round((fullest - share) * 1_000) / 1_000.0);
            return left;
        }
        for (int i = 0; request != null && i < request.count(); i++) {
            if (!left.contains(1.0)) {
                return null;
            }
            left.set(left.indexOf(1.0), 0.0);
        }
        return request == null ? null : left;
    }

    private double waste(List<Double> free, String type, double cpu, double memory) {
        if (requests.isEmpty()) {
            return 0;
        }
        double useless = 0;
        long wholes = free.stream().filter(part -> part == 1).count();
        for (DeviceAsk request : requests) {
            for (double part : free) {
                boolean isForOne = request.thousandths() > 0 || request.count() == 1;
                boolean isEnough = isForOne ? part >= amount(request) : part == 1 && wholes >= request.count();
                useless += isEnough && request.name().equals(type) ? 0 : part;
            }
        }
        double fed = Math.min(cpu / cpuEach, memory / memoryEach);
        return useless / requests.size() + Math.max(0, sum(free) - fed);
    }

    private double price(String type) {
        double load = 0;
        double all = 0;
        for (DeviceAsk request : requests) {
            all += amount(request);
            boolean isLoad = request.name().equals(type) && supply(type) > 0;
            load += isLoad ? amount(request) / supply(type) : 0;
        }
        return requests.isEmpty() ? 0 : load / all * (supply("gpu") + supply("fpga") + supply("tpu"));
    }

    private double supply(String type) {
        long count = 0;
        for (int i = 0; i < view.nodes().nodeCount(); i++) {
            for (DeviceGroup group : view.nodeAt(i).node().equipment().devices()) {
                count += !group.type().equals(type)
                        ? 0
                        : group.instances().stream()
                                .filter(DeviceGroup.Instance::healthy)
                                .count();
            }
        }
        return count;
    }
}
