package dev.steppe.codec;

import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Waiting;
import java.util.List;

/** Placement failures, and what the evaluation waits for; nearly always empty. */
record FailureCodec(List<GroupFailure> failures, Waiting waiting) {
    static final FailureCodec NONE = new FailureCodec(List.of(), Waiting.NONE);

    private static final ValueCodec<Waiting> WAITING = ValueCodec.<Waiting>of(
                    (waiter, out) -> {
                        PlacementCodecs.BLOCKAGE.put(waiter.blockage(), out);
                        out.text(waiter.nodeId());
                        EnumCodec.TRIGGER.putOptional(waiter.trigger(), out);
                    },
                    in -> new Waiting(PlacementCodecs.BLOCKAGE.take(in), in.text(), EnumCodec.TRIGGER.takeOptional(in)))
            .unless(Waiting.NONE);

    static final ValueCodec<FailureCodec> FORM = ValueCodec.of(
            (codec, out) -> {
                PlacementCodecs.FAILURES.put(codec.failures(), out);
                WAITING.put(codec.waiting(), out);
            },
            in -> new FailureCodec(PlacementCodecs.FAILURES.take(in), WAITING.take(in)));
}
