package dev.steppe.gateway;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.ValueCodec;
import dev.steppe.command.EntryEffect;
import dev.steppe.model.keyvalue.KeyValue;
import java.util.List;

/** The binary form of an {@link EntryEffect}. */
final class EffectCodec {
    private static final ValueCodec<List<KeyValue>> ROWS = ValueCodec.<KeyValue>of(
                    (row, out) -> {
                        out.text(row.key());
                        BasicCodecs.OPAQUE.put(row.value(), out);
                        out.var(row.createIndex()).var(row.modifyIndex());
                    },
                    in -> new KeyValue(in.text(), BasicCodecs.OPAQUE.take(in), in.var(), in.var()))
            .rows();

    static final ValueCodec<EntryEffect> EFFECT = ValueCodec.of(
            (effect, out) -> {
                EntryEffect.Subject subject = effect.subject();
                out.var(effect.firstEvalId()).var(effect.evaluationCount());
                out.var(subject.createIndex()).var(subject.modifyIndex()).var(subject.revertedVersion());
                ROWS.put(effect.rows(), out);
                out.flag(effect.isConflict());
            },
            in -> new EntryEffect(
                    in.var(),
                    in.number(),
                    new EntryEffect.Subject(in.var(), in.var(), in.var()),
                    ROWS.take(in),
                    in.flag()));

    private EffectCodec() {}
}
