package dev.steppe.codec;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;

/**
 * Writes the strategy of a rollout so that the values of level 0 keep their bytes: the number of the failure policy
 * also encodes which parts follow at the end of the record.
 */
final class StrategyCodec {
    /** The bit for the part of the record with the strategy's values that release 0.1.0 did not know. */
    private static final int HAS_REST = 1 << 2;
    /** The first bit for a part of the record that contains the strategy. */
    static final int FIRST_PART = 1 << 3;

    private static final int POLICY_MASK = HAS_REST - 1;

    private StrategyCodec() {}

    /** Writes the number of parallel regions and the failure policy; {@code parts} are bits of the caller. */
    static void putHead(RolloutStrategy strategy, int parts, ValueWriter out) {
        int policy = EnumCodec.ON_FAILURE.code(strategy.onFailure());
        out.var(strategy.maxParallel()).var(policy | (strategy.isBasic() ? 0 : HAS_REST) | parts);
    }

    /** Writes the part that {@link #putHead} announced, if any. */
    static void putRest(RolloutStrategy strategy, ValueWriter out) {
        if (!strategy.isBasic()) {
            EnumCodec.WAITING.put(strategy.onStall(), out);
            EnumCodec.WAITING.put(strategy.onUnreachable(), out);
            out.var(strategy.bakeMs());
            EnumCodec.APPROVAL.put(strategy.approval(), out);
            EnumCodec.COMMIT.put(strategy.commit(), out);
        }
    }

    /** What {@link #putHead} wrote. */
    record Head(int maxParallel, OnFailure onFailure, int parts) {
        boolean has(int part) {
            return (parts & part) != 0;
        }
    }

    /** @param partsMax the highest set of parts that the record may have */
    static Head takeHead(WireReader in, int partsMax) throws MalformedBytes {
        int maxParallel = in.number();
        int code = in.number();
        int parts = code & ~POLICY_MASK;
        if ((parts & ~(partsMax | HAS_REST)) != 0) {
            throw MalformedBytes.unsupported("code " + code + " is unknown for a failure policy");
        }
        return new Head(maxParallel, EnumCodec.ON_FAILURE.constant(code & POLICY_MASK), parts);
    }

    static RolloutStrategy takeRest(Head head, WireReader in) throws MalformedBytes {
        if (!head.has(HAS_REST)) {
            return RolloutStrategy.of(head.maxParallel, head.onFailure);
        }
        RolloutStrategy strategy = new RolloutStrategy(
                head.maxParallel,
                head.onFailure,
                EnumCodec.WAITING.take(in),
                EnumCodec.WAITING.take(in),
                in.var(),
                EnumCodec.APPROVAL.take(in),
                EnumCodec.COMMIT.take(in));
        if (strategy.isBasic()) {
            throw new MalformedBytes("default values must be omitted, but one is written before byte " + in.offset());
        }
        return strategy;
    }
}
