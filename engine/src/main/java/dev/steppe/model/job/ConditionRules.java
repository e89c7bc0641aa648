package dev.steppe.model.job;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.ImpossibleConditions.Subject;
import dev.steppe.pattern.PatternLimits;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Rules for constraints, affinities and spreads ({@code engine/docs/jobs/constraints.md},
 * {@code engine/docs/reference/scoring.md}).
 */
final class ConditionRules {
    private static final int WEIGHT_MAX = 100;
    private static final int PERCENT_MAX = 100;

    private final JobProblems problems;
    private final ImpossibleConditions conditions;
    private final boolean isOnEveryNode;

    /** @param isOnEveryNode whether the job runs on every node, so that node preferences have no effect */
    ConditionRules(JobProblems findings, ImpossibleConditions review, boolean isOnEveryNode) {
        this.problems = findings;
        this.conditions = review;
        this.isOnEveryNode = isOnEveryNode;
    }

    void constraints(FieldPath field, List<Constraint> constraints) {
        constraints(field, constraints, Subject.NODE);
    }

    void taskConstraints(FieldPath field, List<Constraint> constraints) {
        constraints(field, constraints, Subject.NODE_OF_TASK);
    }

    void deviceConstraints(FieldPath field, List<Constraint> constraints) {
        constraints(field, constraints, Subject.DEVICE);
    }

    private void constraints(FieldPath field, List<Constraint> constraints, Subject subject) {
        problems.length(field, constraints.size(), JobRules.CONSTRAINTS_MAX);
        for (int i = 0; i < constraints.size(); i++) {
            condition(field.item(i), constraints.get(i), subject);
        }
    }

    /** @param at the job or group that has the preferences */
    void preferences(FieldPath at, Preferences preferences) {
        affinities(at.field("Affinities"), preferences.affinities());
        if (isOnEveryNode && !preferences.spreads().isEmpty()) {
            problems.add(at.field("Spreads"), "is not for jobs that run on every node; remove it");
        }
        problems.length(at.field("Spreads"), preferences.spreads().size(), JobRules.CONSTRAINTS_MAX);
        for (int i = 0; i < preferences.spreads().size(); i++) {
            spread(at.field("Spreads").item(i), preferences.spreads().get(i));
        }
    }

    void affinities(FieldPath field, List<Affinity> affinities) {
        if (isOnEveryNode && !affinities.isEmpty()) {
            problems.add(field, "is not for jobs that run on every node; remove it");
        }
        affinities(field, affinities, Subject.NODE);
    }

    /** Affinities between the devices of one node; allowed for every job type. */
    void deviceAffinities(FieldPath field, List<Affinity> affinities) {
        affinities(field, affinities, Subject.DEVICE);
    }

    private void affinities(FieldPath field, List<Affinity> affinities, Subject subject) {
        problems.length(field, affinities.size(), JobRules.CONSTRAINTS_MAX);
        for (int i = 0; i < affinities.size(); i++) {
            Affinity affinity = affinities.get(i);
            FieldPath at = field.item(i);
            condition(at, affinity.condition(), subject);
            Operator operator = affinity.condition().operator();
            if (operator == Operator.DISTINCT_HOSTS || operator == Operator.DISTINCT_PROPERTY) {
                problems.add(
                        at.field("Operand"), "is " + operator.text() + ", which is for constraints only; remove it");
            }
            problems.range(at.field("Weight"), affinity.weight(), -WEIGHT_MAX, WEIGHT_MAX);
            if (affinity.weight() == 0) {
                problems.add(at.field("Weight"), "is 0; it must be -100 to 100 and not 0");
            }
        }
    }

    private void spread(FieldPath at, Spread spread) {
        problems.text(at.field("Attribute"), spread.attribute());
        if (spread.attribute().isEmpty()) {
            problems.add(at.field("Attribute"), "is empty; name what to spread over, such as ${node.datacenter}");
        } else {
            target(at.field("Attribute"), spread.attribute());
        }
        problems.range(at.field("Weight"), spread.weight(), 1, WEIGHT_MAX);
        problems.length(at.field("SpreadTarget"), spread.shares().size(), JobRules.CONSTRAINTS_MAX);
        Set<String> values = new HashSet<>();
        long percent = 0;
        for (int i = 0; i < spread.shares().size(); i++) {
            Spread.Share share = spread.shares().get(i);
            FieldPath target = at.field("SpreadTarget").item(i);
            problems.text(target.field("Value"), share.value());
            problems.range(target.field("Percent"), share.percent(), 0, PERCENT_MAX);
            if (!values.add(share.value())) {
                problems.add(target.field("Value"), "is a duplicate; values must differ");
            }
            percent += share.percent();
        }
        if (percent > PERCENT_MAX) {
            problems.add(at.field("SpreadTarget"), "asks for " + percent + " per cent together; it may be at most 100");
        }
    }

    /** Checks that a target can have a value on some node. */
    void target(FieldPath field, String target) {
        String violation = conditions.ofTarget(target);
        if (!violation.isEmpty()) {
            problems.add(field, violation);
        }
    }

    private void condition(FieldPath at, Constraint constraint, Subject subject) {
        ImpossibleConditions.Violation violation = conditions.ofCondition(constraint, subject);
        if (violation != null) {
            problems.add(at.field(violation.member()), violation.sentence());
        }
        if (constraint.left().isEmpty() && constraint.operator() != Operator.DISTINCT_HOSTS) {
            problems.add(at.field("LTarget"), "is empty; name what is compared, such as ${attr.kernel.name}");
        }
        if (constraint.operator() == Operator.OTHER && violation == null) {
            problems.add(at.field("Operand"), "is " + constraint.operand() + "; write " + operators());
        }
        problems.text(at.field("LTarget"), constraint.left());
        problems.text(at.field("RTarget"), constraint.right());
        String right = constraint.right();
        if (constraint.operator() == Operator.REGEXP && !right.startsWith("${")) {
            String wrong = PatternLimits.violation(right);
            if (!wrong.isEmpty()) {
                problems.add(at.field("RTarget"), wrong);
            }
        }
        if (constraint.operator() == Operator.DISTINCT_PROPERTY && !right.isEmpty() && !isCount(right)) {
            problems.add(at.field("RTarget"), "is not a number of allocations; write 1 or more, or leave it out");
        }
    }

    private static String operators() {
        List<String> words = Operator.words();
        int last = words.size() - 1;
        return String.join(", ", words.subList(0, last)) + " or " + words.get(last);
    }

    private static boolean isCount(String text) {
        return text.length() <= 9
                && text.chars().allMatch(c -> c >= '0' && c <= '9')
                && text.chars().anyMatch(c -> c != '0');
    }
}
