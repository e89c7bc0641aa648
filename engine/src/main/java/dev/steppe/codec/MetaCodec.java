package dev.steppe.codec;

import dev.steppe.base.ArraySortedMap;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Meta;
import dev.steppe.model.job.SettingSet;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;

/**
 * The labels of a job, group, task or node, and its {@linkplain FieldsCodec tagged fields}. It begins with the number n
 * of labels, as in every release. If fields follow the labels, it begins with -1 - n instead, which no release has
 * written. So a record without settings has the same bytes at every level. Stateless, any thread.
 */
final class MetaCodec implements ValueCodec<Meta> {
    private final SettingSet settings;
    private final FieldsCodec fields;

    MetaCodec(SettingSet settings) {
        this.settings = settings;
        fields = FieldsCodec.of(settings.fields());
    }

    @Override
    public void put(Meta meta, ValueWriter out) {
        Meta.Stored stored = meta.fields().isEmpty() ? null : meta.stored(out.level());
        if (stored == null || stored.fields().isEmpty()) {
            BasicCodecs.TEXT_MAP.put(meta, out);
            return;
        }
        out.var(-1L - stored.labels().size());
        for (Map.Entry<String, String> label : stored.labels().entrySet()) {
            out.text(label.getKey()).text(label.getValue());
        }
        fields.put(stored.fields(), out);
    }

    @Override
    public Meta take(WireReader in) throws MalformedBytes {
        int head = in.number();
        SortedMap<String, String> labels = takeLabels(labelCount(head, in), in);
        Fields tagged = head < 0 ? fields.take(in) : Fields.NONE;
        if (head < 0 && tagged.isEmpty()) {
            throw new MalformedBytes("fields are announced, but none follows, before byte " + in.offset());
        }
        try {
            return settings.restore(labels, tagged);
        } catch (IllegalArgumentException invalid) {
            throw new MalformedBytes(invalid.getMessage() + " before byte " + in.offset());
        }
    }

    /** Moves past a meta, unchecked. Allocates nothing. */
    static void skip(WireReader in) throws MalformedBytes {
        int head = in.number();
        in.skipTexts(2 * labelCount(head, in));
        for (int left = head < 0 ? in.count(2) : 0; left > 0; left--) {
            in.number();
            in.skip(in.count(1));
        }
    }

    private static int labelCount(int head, WireReader in) throws MalformedBytes {
        int count = head < 0 ? -1 - head : head;
        if (count > in.restBytes() / 2) {
            throw new MalformedBytes(
                    "a count of " + head + " exceeds the bytes that remain for labels, before byte " + in.offset());
        }
        return count;
    }

    private static SortedMap<String, String> takeLabels(int count, WireReader in) throws MalformedBytes {
        if (count == 0) {
            return Collections.emptySortedMap();
        }
        String[] keys = new String[count];
        Object[] texts = new Object[count];
        for (int i = 0; i < count; i++) {
            keys[i] = in.takeShared(BasicCodecs.TEXT);
            if (i > 0 && keys[i - 1].compareTo(keys[i]) >= 0) {
                throw new MalformedBytes("keys out of order before byte " + in.offset());
            }
            texts[i] = in.takeShared(BasicCodecs.TEXT);
        }
        return ArraySortedMap.wrap(keys, texts);
    }
}
