package dev.steppe.codec;

import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.DeploymentChange;
import dev.steppe.model.placement.Plan.Eviction;
import dev.steppe.model.placement.Plan.FollowUp;
import dev.steppe.model.placement.Plan.GroupGoal;
import dev.steppe.model.placement.Plan.InPlace;
import dev.steppe.model.placement.Plan.Mark;
import dev.steppe.model.placement.Plan.Place;
import dev.steppe.model.placement.Plan.Stop;
import java.util.ArrayList;
import java.util.List;

/**
 * The details of a plan that only few plans have.
 *
 * @param places one for each placement of the plan, or none if all of them are plain
 * @param followUpsOfStops one for each stop, or none if no stop has a follow-up
 * @param canaries one for each goal, or none if there are no canaries
 * @param nodeSpecsOfUpdates one for each update, or none if no update names a registration of its node
 */
record PlanDetailCodec(
        List<PlaceExtras> places,
        List<Integer> followUpsOfStops,
        List<Integer> canaries,
        List<Mark> marks,
        List<Eviction> evictions,
        List<FollowUp> followUps,
        List<GroupGoal> adjust,
        List<Long> nodeSpecsOfUpdates) {
    /** The details of a plain plan. */
    static final PlanDetailCodec NONE =
            new PlanDetailCodec(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

    private static final ValueCodec<List<PlaceExtras>> PLACES = ValueCodec.<PlaceExtras>of(
                    (extras, out) -> {
                        out.flag(extras.canary()).flag(extras.rescheduled());
                        PlacementCodecs.HELD.put(extras.held(), out);
                    },
                    in -> new PlaceExtras(in.flag(), in.flag(), PlacementCodecs.HELD.take(in)))
            .unless(PlaceExtras.NONE)
            .rows();

    private static final ValueCodec<List<Integer>> NUMBERS = BasicCodecs.NUMBER.rows();

    private static final ValueCodec<List<Mark>> MARKS = ValueCodec.<Mark>of(
                    (mark, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(mark.id(), out);
                        EnumCodec.MARK_KIND.put(mark.kind(), out);
                        out.var(mark.followUp());
                    },
                    in -> new Mark(BasicCodecs.ALLOCATION_ID.take(in), EnumCodec.MARK_KIND.take(in), in.number()))
            .rows();

    private static final ValueCodec<List<Eviction>> EVICTIONS = ValueCodec.<Eviction>of(
                    (eviction, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(eviction.id(), out);
                        out.var(eviction.place());
                    },
                    in -> new Eviction(BasicCodecs.ALLOCATION_ID.take(in), in.number()))
            .rows();

    private static final ValueCodec<List<FollowUp>> FOLLOW_UPS = ValueCodec.<FollowUp>of(
                    (followUp, out) -> {
                        EnumCodec.TRIGGER.put(followUp.trigger(), out);
                        out.var(followUp.waitUntilMs());
                    },
                    in -> new FollowUp(EnumCodec.TRIGGER.take(in), in.var()))
            .rows();

    private static final ValueCodec<List<GroupGoal>> GOALS = ValueCodec.<GroupGoal>of(
                    (goal, out) ->
                            out.text(goal.group()).var(goal.desiredTotal()).var(goal.desiredCanaries()),
                    in -> new GroupGoal(in.text(), in.number(), in.number()))
            .rows();

    private static final ValueCodec<List<Long>> INDEXES =
            ValueCodec.<Long>of((index, out) -> out.var(index), WireReader::var).rows();

    private static final ValueCodec<List<PlanDetailCodec>> WITHOUT_NODE_SPECS = ValueCodec.<PlanDetailCodec>of(
                    (codec, out) -> {
                        PLACES.put(codec.places(), out);
                        NUMBERS.put(codec.followUpsOfStops(), out);
                        NUMBERS.put(codec.canaries(), out);
                        MARKS.put(codec.marks(), out);
                        EVICTIONS.put(codec.evictions(), out);
                        FOLLOW_UPS.put(codec.followUps(), out);
                        GOALS.put(codec.adjust(), out);
                    },
                    in -> new PlanDetailCodec(
                            PLACES.take(in),
                            NUMBERS.take(in),
                            NUMBERS.take(in),
                            MARKS.take(in),
                            EVICTIONS.take(in),
                            FOLLOW_UPS.take(in),
                            GOALS.take(in),
                            List.of()))
            .unless(NONE)
            .rows();

    /**
     * The details of the plans of an entry, in their order. The node specs of all plans follow at the end, and only if
     * there are any: builds below level 3 cannot read them.
     */
    static final ValueCodec<List<PlanDetailCodec>> FORM =
            ValueCodec.of(PlanDetailCodec::putAll, PlanDetailCodec::takeAll);

    private static void putAll(List<PlanDetailCodec> plans, ValueWriter out) {
        WITHOUT_NODE_SPECS.put(
                plans.stream().map(plan -> plan.withNodeSpecs(List.of())).toList(), out);
        if (hasNodeSpecs(plans)) {
            plans.forEach(plan -> INDEXES.put(plan.nodeSpecsOfUpdates, out));
        }
    }

    private static List<PlanDetailCodec> takeAll(WireReader in) throws MalformedBytes {
        List<PlanDetailCodec> plans = WITHOUT_NODE_SPECS.take(in);
        if (in.restBytes() == 0) {
            return plans;
        }
        List<PlanDetailCodec> whole = new ArrayList<>(plans.size());
        for (PlanDetailCodec plan : plans) {
            whole.add(plan.withNodeSpecs(INDEXES.take(in)));
        }
        if (!hasNodeSpecs(whole)) {
            throw new MalformedBytes("the node specs of the plans are empty, and must be omitted");
        }
        return whole;
    }

    private static boolean hasNodeSpecs(List<PlanDetailCodec> plans) {
        return plans.stream().anyMatch(plan -> !plan.nodeSpecsOfUpdates.isEmpty());
    }

    private PlanDetailCodec withNodeSpecs(List<Long> indexes) {
        return indexes.equals(nodeSpecsOfUpdates)
                ? this
                : new PlanDetailCodec(places, followUpsOfStops, canaries, marks, evictions, followUps, adjust, indexes);
    }

    /** Details of a placement: whether it is a canary or a replacement, and what it holds besides amounts. */
    private record PlaceExtras(boolean canary, boolean rescheduled, Held held) {
        private static final PlaceExtras NONE = new PlaceExtras(false, false, Held.NONE);
    }

    /** Whether {@code plan} has no details, which is true of nearly all plans. Allocates nothing. */
    static boolean isPlain(Plan plan) {
        boolean isPlain = plan.marks().isEmpty()
                && plan.evictions().isEmpty()
                && plan.followUps().isEmpty()
                && plan.deployment().adjust().isEmpty();
        PlaceColumns places = PlaceColumns.of(plan.places());
        boolean areAllPlain = places.arePlain(plan.basis().jobVersion());
        for (int row = 0; !areAllPlain && row < places.size() && isPlain; row++) {
            isPlain = isPlain(places, row);
        }
        for (int i = 0; i < plan.stops().size() && isPlain; i++) {
            isPlain = plan.stops().get(i).followUp() == 0;
        }
        for (int i = 0; i < plan.deployment().create().size() && isPlain; i++) {
            isPlain = plan.deployment().create().get(i).desiredCanaries() == 0;
        }
        for (int i = 0; i < plan.updates().size() && isPlain; i++) {
            isPlain = plan.updates().get(i).nodeSpecIndex() == 0;
        }
        return isPlain;
    }

    private static boolean isPlain(PlaceColumns places, int row) {
        return !places.canary(row)
                && !places.rescheduled(row)
                && places.held(row).isNone();
    }

    /** The details of {@code plan}. */
    static PlanDetailCodec of(Plan plan) {
        PlaceColumns columns = PlaceColumns.of(plan.places());
        List<PlaceExtras> places = new ArrayList<>(columns.size());
        for (int row = 0; row < columns.size(); row++) {
            places.add(
                    isPlain(columns, row)
                            ? PlaceExtras.NONE
                            : new PlaceExtras(columns.canary(row), columns.rescheduled(row), columns.held(row)));
        }
        return new PlanDetailCodec(
                unlessAll(PlaceExtras.NONE, places),
                unlessAll(0, plan.stops().stream().map(Stop::followUp).toList()),
                unlessAll(
                        0,
                        plan.deployment().create().stream()
                                .map(GroupGoal::desiredCanaries)
                                .toList()),
                plan.marks(),
                plan.evictions(),
                plan.followUps(),
                plan.deployment().adjust(),
                unlessAll(
                        0L, plan.updates().stream().map(InPlace::nodeSpecIndex).toList()));
    }

    private static <T> List<T> unlessAll(T defaultValue, List<T> rows) {
        for (T row : rows) {
            if (!row.equals(defaultValue)) {
                return rows;
            }
        }
        return List.of();
    }

    /** Whether the plan is plain. */
    boolean isNone() {
        return equals(NONE);
    }

    /** Adds these details to {@code plain}; refuses details that are not in their only valid form. */
    Plan applyTo(Plan plain) throws MalformedBytes {
        if (isNone()) {
            return plain;
        }
        need(places, PlaceExtras.NONE, plain.places());
        need(followUpsOfStops, 0, plain.stops());
        need(nodeSpecsOfUpdates, 0L, plain.updates());
        need(canaries, 0, plain.deployment().create());
        DeploymentChange change = plain.deployment();
        return plain.toBuilder()
                .places(placesOf(plain))
                .stops(stopsOf(plain))
                .updates(updatesOf(plain))
                .deployment(new DeploymentChange(goalsOf(change), change.cancelId(), change.complete(), adjust))
                .marks(marks)
                .evictions(evictions)
                .followUps(followUps)
                .build();
    }

    private static <T> void need(List<T> extras, T defaultValue, List<?> rows) throws MalformedBytes {
        if (extras.isEmpty()) {
            return;
        }
        if (extras.size() != rows.size()) {
            throw new MalformedBytes("a plan has " + extras.size() + " extras for " + rows.size() + " rows");
        }
        if (unlessAll(defaultValue, extras).isEmpty()) {
            throw new MalformedBytes("the extras of a plan have only default values, and must be omitted");
        }
    }

    private List<Place> placesOf(Plan plain) {
        if (places.isEmpty()) {
            return plain.places();
        }
        PlaceColumns from = PlaceColumns.of(plain.places());
        PlaceColumns.Builder rows = new PlaceColumns.Builder(plain.basis().jobVersion(), places.size());
        for (int row = 0; row < places.size(); row++) {
            PlaceExtras extras = places.get(row);
            rows.add(
                            from.group(row),
                            from.ordinal(row),
                            from.nodeId(row),
                            from.nodeSpecIndex(row),
                            from.jobVersion(row),
                            from.score(row))
                    .inDeployment(from.inDeployment(row))
                    .previous(from.previous(row))
                    .held(extras.held())
                    .canary(extras.canary())
                    .rescheduled(extras.rescheduled());
        }
        return rows.build();
    }

    private List<Stop> stopsOf(Plan plain) {
        if (followUpsOfStops.isEmpty()) {
            return plain.stops();
        }
        List<Stop> rows = new ArrayList<>(followUpsOfStops.size());
        for (int i = 0; i < followUpsOfStops.size(); i++) {
            Stop stop = plain.stops().get(i);
            rows.add(new Stop(stop.id(), stop.lost(), stop.reason(), followUpsOfStops.get(i)));
        }
        return rows;
    }

    private List<InPlace> updatesOf(Plan plain) {
        if (nodeSpecsOfUpdates.isEmpty()) {
            return plain.updates();
        }
        List<InPlace> rows = new ArrayList<>(nodeSpecsOfUpdates.size());
        for (int i = 0; i < nodeSpecsOfUpdates.size(); i++) {
            InPlace update = plain.updates().get(i);
            rows.add(new InPlace(update.id(), update.inDeployment(), nodeSpecsOfUpdates.get(i)));
        }
        return rows;
    }

    private List<GroupGoal> goalsOf(DeploymentChange change) {
        if (canaries.isEmpty()) {
            return change.create();
        }
        List<GroupGoal> rows = new ArrayList<>(canaries.size());
        for (int i = 0; i < canaries.size(); i++) {
            GroupGoal goal = change.create().get(i);
            rows.add(new GroupGoal(goal.group(), goal.desiredTotal(), canaries.get(i)));
        }
        return rows;
    }
}
